import { keyText } from '../api/key';
import type { ClusterSummary } from '../api/types';
import type { I18n } from '../i18n/I18n';
import { causesOf, causeText, type Cause } from '../problems/causes';

/** The finding behind the verdict's first reason, if there is one. It says the same more precisely. */
export function leadingCause({ health, findings }: ClusterSummary): Cause | undefined {
  const causes = causesOf(findings);
  switch (health.reasons[0]?.code) {
    case 'no-writable-primary':
    case 'commits-blocked':
    case 'primary-problem':
      return causes.find(({ finding, isFormer }) => !isFormer && finding.code !== 'noProblem' && (finding.isPrimary || finding.isCoPrimary));
    case 'topology-warning':
      return causes.find(({ finding }) => finding.code === 'noProblem');
    case 'former-primary-down':
      return causes.find(({ isFormer }) => isFormer);
    default:
      return undefined;
  }
}

/** Why a cluster has its state, in one sentence. */
export function reasonText(cluster: ClusterSummary, { t, say, clock }: I18n): string {
  const [reason] = cluster.health.reasons;
  if (cluster.isStale) return cluster.probedAt ? t('cluster.stale', { time: clock(cluster.probedAt) }) : t('cluster.neverProbed');
  if (!reason) return t('headline.healthy', { primary: cluster.primary ? keyText(cluster.primary) : cluster.name });
  // The outlook, which is always shown with this, says why.
  if (reason.code === 'failover-not-automatic') return t('headline.notAutomatic');
  const cause = leadingCause(cluster);
  return cause ? causeText(cause, t) : say(reason.description);
}
