import { Text } from '@mantine/core';
import type { InstanceView } from '../api/types';
import { useT } from '../i18n/I18n';

/** Explains the marks of the diagram's instances that are out of service. */
export function Legend({ members }: { members: InstanceView[] }) {
  const t = useT();
  const entries = [
    members.some((m) => m.isDemoted) && `⤓ ${t('mark.demoted')}`,
    members.some((m) => m.downtime) && `☾ ${t('field.downtime')}`,
    members.some((m) => m.maintenance) && `⚒ ${t('field.maintenance')}`,
  ].filter(Boolean);
  return entries.length > 0 && <Text size="xs" c="dimmed">{entries.join(' · ')}</Text>;
}
