import { Badge, type BadgeProps } from '@mantine/core';
import type { HealthState } from '../api/types';
import { useT } from '../i18n/I18n';

const colors: Record<HealthState, string> = { healthy: 'green', atRisk: 'yellow', degraded: 'orange.5', down: 'red' };

/** One of the service's four states, in the words of `ham4db status`. */
export function HealthBadge({ state, ...look }: { state: HealthState } & BadgeProps) {
  const t = useT();
  const isUrgent = state === 'degraded' || state === 'down';
  return <Badge color={colors[state]} variant={isUrgent ? 'filled' : 'light'} tt="none" flex="none" {...look}>{t(`verdict.${state}`)}</Badge>;
}
