import { keyText } from '../api/key';
import { paths, query } from '../api/paths';
import type { OperationRecord, RebuildRecord, RecoveryRecord, RollingRestartView } from '../api/types';
import type { I18n } from '../i18n/I18n';
import { recoveryTitle } from '../recovery/summary';
import type { SetupView } from '../setup/types';

/** Something that Ham4Db is doing to a cluster now. */
export interface Running {
  kind: string;
  id: string;
  title: string;
  /** The current step, and what it waits for. */
  lines: string[];
  /** From 0 to 100; null if unknown. */
  percent: number | null;
  /** Where its details are. */
  href: string;
}

export function ofRecovery(recovery: RecoveryRecord, { t, clock }: I18n): Running {
  const lines = [t('running.since', { time: clock(recovery.startedAt) })];
  return { kind: 'recovery', id: recovery.uid, title: recoveryTitle(recovery, t), lines, percent: null, href: paths.recovery(recovery.uid) };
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
