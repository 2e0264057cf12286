import { Badge } from '@mantine/core';
import type { RecoveryRecord } from '../api/types';
import { useT } from '../i18n/I18n';
import { lossOf } from './summary';

const colors = { none: 'green', possible: 'orange', known: 'red', untold: 'gray' };

export function LossBadge({ recovery }: { recovery: RecoveryRecord }) {
  const t = useT();
  const loss = lossOf(recovery);
  return loss && <Badge color={colors[loss]} variant={loss === 'known' ? 'filled' : 'light'} tt="none" data-loss={loss}>{t(`loss.${loss}`)}</Badge>;
}
