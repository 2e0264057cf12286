import { paths, query } from '../../api/paths';
import type { ClusterSummary, HoldView } from '../../api/types';
import type { MessageName } from '../../i18n/en';
import { switchoverPage } from '../../plan/links';
import { planOf, runbookOf } from '../../problems/causes';
import type { Running } from '../running';
import type { Situation } from './situation';

/** A link, or the button that ends the hold or the pause. */
export type PrimaryAction = { label: MessageName; href: string; color?: 'red' } | 'remedy';

/** The one action that the page recommends. */
export function primaryActionOf(cluster: ClusterSummary, { cause, answer, needsOperator, hold }: Situation, running: Running[]): PrimaryAction {
  if (cluster.pause && !cluster.isStale) return 'remedy';
  const [first] = running;
  const watch = first && ({ label: 'cluster.watch', href: first.href } as const);
  if (watch && cluster.isRecovering) return watch;
  if (cause && answer) return { label: 'answer.recover', href: planOf(cause.finding), color: 'red' };
  if (cluster.isStale) return { label: 'headline.managers', href: '/status' };
  if (watch) return watch;
  if (cause && needsOperator) return { label: 'runbook.title', href: runbookOf(cause.finding) };
  const details = { label: 'headline.whatToDo', href: paths.cluster(cluster.clusterId, query({ action: 'details' })) } as const;
  if (cluster.health.state === 'down') return details;
  if (hold && isTemporary(hold)) return 'remedy';
  if (cluster.health.state === 'degraded') return details;
  return { label: 'menu.switchover', href: switchoverPage(cluster.clusterId) };
}

// Manual failover in the configuration is a choice. A downtime without an end is that of the replicas, and has no button.
function isTemporary({ cause, until }: HoldView): boolean {
  if (cause === 'downtime' || cause === 'maintenance') return until !== null;
  return cause !== 'configuration' && cause !== 'busy';
}
