import { Link } from 'wouter';
import { paths } from '../../api/paths';
import type { ClusterDetail } from '../../api/types';
import { StatusBadge } from '../../common/StatusBadge';
import { useQueryValue } from '../../common/useQueryValue';
import { useI18n } from '../../i18n/I18n';
import { runbookOf, type Cause } from '../../problems/causes';
import { LossBadge } from '../../recovery/LossBadge';
import { recoveryTitle } from '../../recovery/summary';

/** Links to what the headline has no room for, and to the last recovery until it is acknowledged. */
export function HeadlineLinks({ detail: { cluster, state }, runbookCause }: { detail: ClusterDetail; runbookCause: Cause | undefined }) {
  const { t, clock } = useI18n();
  const [, showAction] = useQueryValue('action');
  const reasons = cluster.health.reasons.length;
  const last = state.activeRecovery ? null : state.lastRecovery;
  // In an outage, the result of an earlier recovery would read as the result of this one. Only a failed attempt explains it.
  const showsResult = cluster.health.state !== 'down' || last?.result === 'failed';
  return (
    <div className="headline-links">
      <button type="button" className="plain-link" onClick={() => showAction('details')}>{reasons > 1 ? t('headline.reasons', { n: reasons }) : t('headline.details')}</button>
      <button type="button" className="plain-link" onClick={() => showAction('check')}>{t('check.open')}</button>
      {runbookCause && <Link className="link" href={runbookOf(runbookCause.finding)}>{t('runbook.title')}</Link>}
      {last && !last.acknowledgement && (
        <div className="headline-last" data-last-recovery={last.uid}>
          <Link className="link short" href={paths.recovery(last.uid)}><bdi>{showsResult ? recoveryTitle(last, t) : t('cluster.lastRecovery')} · {clock(last.startedAt)}</bdi></Link>
          {showsResult && <div className="wide-only"><StatusBadge status={last.result} /> <LossBadge recovery={last} /></div>}
        </div>
      )}
    </div>
  );
}
