import { keyText, sameKey } from '../api/key';
import type { RecoveryRecord } from '../api/types';
import { duration } from '../common/time';
import type { Translate } from '../i18n/I18n';

/** "Failover". */
export function kindText(r: RecoveryRecord, t: Translate): string {
  const kind = t(`kind.${r.kind}`);
  return kind[0]!.toUpperCase() + kind.slice(1);
}

export const replacesPrimary = ({ kind }: RecoveryRecord): boolean => kind === 'deadPrimary' || kind === 'plannedTakeover';

/** "Failover: old → new". */
export function recoveryTitle(r: RecoveryRecord, t: Translate): string {
  const to = r.successor && !sameKey(r.successor, r.failed) ? ` → ${keyText(r.successor)}` : '';
  return t('action.title', { action: kindText(r, t), instance: keyText(r.failed) + to });
}

/** From when the trouble was noticed: that is what clients felt. */
export const took = (r: RecoveryRecord, end: number): string => duration(end - Date.parse(r.noticedAt ?? r.startedAt));

/** Null where no primary was replaced. Records of earlier releases have no verdict, which must not read as "nothing lost". */
export function lossOf(r: RecoveryRecord): 'none' | 'possible' | 'known' | 'untold' | null {
  if (!r.successor || !replacesPrimary(r)) return null;
  return r.plan?.loss.isKnown ? 'known' : r.plan?.loss.verdict ?? 'untold';
}
