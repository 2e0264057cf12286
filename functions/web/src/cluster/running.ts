import { keyText, sameKey } from '../api/key';
import { paths, query } from '../api/paths';
import type { OperationRecord, RebuildRecord, RecoveryRecord, RollingRestartView, StepView } from '../api/types';
import { known } from '../common/known';
import type { I18n } from '../i18n/I18n';
import { kindText, recoveryTitle, replacesPrimary } from '../recovery/summary';
import type { SetupView } from '../setup/types';

/** Something that Ham4Db is doing to a cluster now. */
export interface Running {
  kind: string;
  id: string;
  title: string;
  /** The first line of the page's headline, if the title does not suit it. */
  headline?: string;
  /** Its second line, if this matters more than what a failover would do. */
  progress?: string;
  /** The current step, and what it waits for. */
  lines: string[];
  /** From 0 to 100; null if unknown. */
  percent: number | null;
  /** Where its details are. */
  href: string;
}

export function ofRecovery(recovery: RecoveryRecord, steps: StepView[], isElection: boolean, i18n: I18n): Running {
  const { t, clock } = i18n;
  const headline = t('running.recovery', { kind: kindText(recovery, t), instance: keyText(recovery.failed) });
  const progress = [candidateText(recovery, isElection, i18n), stepText(recovery, steps, i18n)].filter(Boolean).join(' ');
  const lines = [t('running.since', { time: clock(recovery.startedAt) })];
  return { kind: 'recovery', id: recovery.uid, title: recoveryTitle(recovery, t), headline, progress, lines, percent: null, href: paths.recovery(recovery.uid) };
}

const candidateOf = ({ successor, plan }: RecoveryRecord) => successor ?? plan?.candidate ?? null;

// The forecast from before the failure is no substitute, because the recovery may choose another replica.
function candidateText(recovery: RecoveryRecord, isElection: boolean, { t }: I18n): string {
  if (recovery.isBeingUndone) return t('running.undoing');
  if (!replacesPrimary(recovery)) return '';
  const candidate = candidateOf(recovery);
  if (candidate) return t('running.candidate', { candidate: keyText(candidate) });
  return t(isElection ? 'running.electing' : 'running.noCandidate');
}

function stepText(recovery: RecoveryRecord, steps: StepView[], { t }: I18n): string {
  const current = steps.findLast(({ endedAt }) => !endedAt) ?? steps.at(-1);
  if (!current) return '';
  const name = known('step', current.step, t);
  const step = current.target && !sameKey(current.target, candidateOf(recovery)) ? `${name} (${keyText(current.target)})` : name;
  return t(current.endedAt ? 'running.lastStep' : 'running.currentStep', { step });
}

export function ofRollingRestart(restart: RollingRestartView, i18n: I18n): Running {
  const { t, say } = i18n;
  const steps = restart.steps.map((step) => t(`rolling.${step.action}`, { name: keyText(step.instance) }));
  const { line, percent } = progressOf(steps, restart.completed, i18n);
  const lines = [line, say(restart.message), restart.isCancelRequested ? t('running.ending') : ''];
  const href = paths.cluster(restart.clusterId, query({ action: 'rolling-restart' }));
  return { kind: 'rolling-restart', id: restart.uid, title: t('rolling.title'), lines, percent, href };
}

export function ofRebuild(clusterId: string, rebuild: RebuildRecord, { t, say }: I18n): Running {
  const title = t('action.title', { action: t(`rebuild.mode.${rebuild.request.mode}`), instance: keyText(rebuild.request.instance) });
  const lines = [t(`rebuild.phase.${rebuild.phase}`), say(rebuild.progress), say(rebuild.error)];
  return { kind: 'rebuild', id: rebuild.uid, title, lines, percent: rebuild.percent, href: paths.cluster(clusterId, query({ action: 'rebuild' })) };
}

export function ofSetup(clusterId: string, setup: SetupView, i18n: I18n): Running {
  const { t, say } = i18n;
  const { line, percent } = progressOf(setup.steps.map(say), setup.completed, i18n);
  const href = paths.cluster(clusterId, query({ setup: setup.name }));
  return { kind: 'setup', id: setup.name, title: t(`run.${setup.action}`, { name: setup.name }), lines: [line, say(setup.message)], percent, href };
}

export function ofOperation({ uid, request, startedAt }: OperationRecord, { t, clock }: I18n): Running {
  const title = t('running.operation', { kind: request.kind, instance: keyText(request.instance) });
  const href = `/history/operations${query({ cluster: request.clusterId })}`;
  return { kind: 'operation', id: uid, title, lines: [t('running.since', { time: clock(startedAt) })], percent: null, href };
}

function progressOf(steps: string[], completed: number, { t }: I18n): { line: string; percent: number | null } {
  const step = steps[completed];
  if (step === undefined) return { line: '', percent: null };
  return { line: t('running.step', { n: completed + 1, total: steps.length, step }), percent: (100 * completed) / steps.length };
}
