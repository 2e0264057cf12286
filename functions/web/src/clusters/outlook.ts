import { keyText } from '../api/key';
import type { AnswerView, ClusterSummary, HoldView } from '../api/types';
import type { I18n } from '../i18n/I18n';

/** What would forbid a failover, even a manual one. */
export const blockerOf = (cluster: ClusterSummary) => cluster.outlook?.blockers.find((b) => b.code !== 'not-automatic');

export function holdText({ cause, until, advice }: HoldView, { t, say, clock }: I18n): string {
  if (cause === 'configuration') return say(advice);
  const time = until ? clock(until) : '';
  return t(`hold.${cause}`, { time }) + (until && cause !== 'unacknowledged' ? ` ${t('hold.ends', { time })}` : '');
}

/** What is being done about a finding, or why nothing is. */
export function answerText(answer: AnswerView, i18n: I18n): string {
  if (answer.hold) return holdText(answer.hold, i18n);
  return i18n.t(`answer.${answer.state === 'byHand' ? 'heldBack' : answer.state}`, { reason: i18n.say(answer.reason) });
}

/** The replica that is promoted automatically if the primary dies now; null where nothing may be promised. */
export const successorOf = (cluster: ClusterSummary): string | null =>
  cluster.outlook?.candidate && !cluster.isStale && !cluster.failoverHold && !blockerOf(cluster) ? keyText(cluster.outlook.candidate) : null;

/** What happens if the primary dies now, or why nothing will. */
export function outlookText(cluster: ClusterSummary, i18n: I18n): string {
  const { t, say } = i18n;
  const [candidate, blocker] = [successorOf(cluster), blockerOf(cluster)];
  if (candidate) return t('outlook.ifDies', { candidate });
  if (cluster.isStale) return t('headline.stale');
  if (blocker) return t('outlook.impossible', { reason: say(blocker.reason) });
  if (cluster.failoverHold) return holdText(cluster.failoverHold, i18n);
  return t(cluster.outlook ? 'outlook.nobody' : 'outlook.unknown');
}
