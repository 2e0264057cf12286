import { sameKey } from '../../api/key';
import type { AnswerView, ClusterDetail, ClusterSummary, HoldView, JobView } from '../../api/types';
import { answerText, blockerOf, outlookText } from '../../clusters/outlook';
import { leadingCause } from '../../clusters/reason';
import type { I18n } from '../../i18n/I18n';
import { causesOf, type Cause } from '../../problems/causes';

// With these reasons, naming the successor would promise too much.
const doubts = ['failover-blocks-commits', 'weak-candidate', 'check-failed'];

/** The parts of the service's response that the headline is about. */
export interface Situation {
  /** The finding that the runbook link is for. */
  cause: Cause | undefined;
  /** The recovery that a finding calls for. */
  answer: AnswerView | undefined;
  /** The primary has a problem for which there is no recovery. */
  needsOperator: boolean;
  /** What keeps a recovery from starting automatically, unless something else matters more. */
  hold: HoldView | null;
}

export function situationOf({ cluster, state }: ClusterDetail): Situation {
  // The findings describe the operator's own work.
  if (cluster.pause) return { cause: undefined, answer: undefined, needsOperator: false, hold: null };
  const leading = leadingCause(cluster);
  const cause = leading ?? causesOf(cluster.findings)[0];
  const answer = cause && cluster.answers.find(({ code, instance }) => code === cause.finding.code && sameKey(instance, cause.finding.instance));
  const needsOperator = !!leading && !answer && !leading.isFormer && leading.finding.code !== 'noProblem';
  const situation = { cause, answer, needsOperator };
  if (state.activeRecovery || cluster.isStale || needsOperator) return { ...situation, hold: null };
  if (answer) return { ...situation, hold: answer.hold };
  return { ...situation, hold: blockerOf(cluster) ? null : cluster.failoverHold };
}

/** Whether a drill explains the cluster's state. An outage before its fault, or after its failover, is a real one. */
export const isCausedByDrill = ({ health }: ClusterSummary, jobs: JobView[]): boolean =>
  jobs.some(({ state, drill }) => state === 'running' && drill && (!drill.successor || health.state !== 'down'));

/** What happens next, or why nothing does. */
export function nextText({ cluster, state }: ClusterDetail, { cause, answer, needsOperator, hold }: Situation, i18n: I18n): string {
  const { t, say } = i18n;
  if (state.activeRecovery) return t('answer.runs');
  if (cluster.isStale) return t('headline.stale');
  if (cluster.pause) return t('pause.next');
  if (answer) {
    // "Starting" would be all that is said of a recovery that fails again and again.
    const last = state.lastRecovery;
    const failure = last?.status === 'failed' && !last.acknowledgement && sameKey(last.failed, answer.instance) ? last.errors[0] : undefined;
    return failure && (!hold || hold.cause === 'unacknowledged') ? t('answer.heldBack', { reason: say(failure) }) : answerText(answer, i18n);
  }
  if (!needsOperator) {
    // The first reason is on the line above.
    const doubt = cluster.health.reasons.slice(1).find(({ code }) => doubts.includes(code));
    return doubt && !hold ? say(doubt.description) : outlookText(cluster, i18n);
  }
  if (state.block) return t('answer.heldBack', { reason: say(state.block.reason) });
  const wait = cluster.health.reasons.find(({ code }) => code === 'failover-held');
  if (wait) return say(wait.description);
  return t(cause?.finding.code.startsWith('unreachablePrimary') ? 'answer.undecided' : 'answer.none');
}
