import { describe, expect, it } from 'vitest';
import type { AnswerView, ClusterSummary, HoldView, JobView, RecoveryRecord, StepView } from '../../api/types';
import { detail, english, finding, key, verdict } from '../fixture';
import { ofRecovery, type Running } from '../running';
import { primaryActionOf } from './primaryAction';
import { isCausedByDrill, nextText, situationOf } from './situation';

const hold = (cause: HoldView['cause'], until: string | null = null): HoldView => ({ cause, until, recoveryUid: '', advice: '' });
const answer: AnswerView = { instance: key('db1'), code: 'deadPrimary', kind: 'deadPrimary', state: 'byHand', reason: '', hold: hold('disabledForCluster') };
const down = verdict('down', 'no-writable-primary');
const dead = { ...down, findings: [finding({ code: 'deadPrimary', action: 'recoverPrimary', isPrimary: true })], answers: [answer] };
const silent = { ...down, findings: [finding({ code: 'unreachablePrimary', action: 'detect', isPrimary: true })] };
const pause = { by: 'dba', reason: '', at: 'noon', until: 'one', isOverdue: false, holdsApplications: false };
const restart: Running = { kind: 'rolling-restart', id: 'u', title: '', lines: [], percent: null, href: '/restart' };

describe('the primary action', () => {
  it.each<[string, Partial<ClusterSummary>, Running[], string]>([
    ['of a healthy cluster', {}, [], '/clusters/c1/plan?switchover=auto'],
    ['under manual failover', { failoverHold: hold('configuration') }, [], '/clusters/c1/plan?switchover=auto'],
    ['under a hold without a button', { failoverHold: hold('downtime') }, [], '/clusters/c1/plan?switchover=auto'],
    ['after a failover', { failoverHold: hold('unacknowledged', 'noon') }, [], 'remedy'],
    ['during a rolling restart', {}, [restart], '/restart'],
    ['for a primary that dies during one', dead, [restart], '/clusters/c1/plan?failed=db1%3A3306'],
    ['during its recovery', { ...dead, isRecovering: true }, [{ ...restart, href: '/recovery' }, restart], '/recovery'],
    ['for a finding without a recovery', silent, [], '/runbook#unreachableprimary'],
    ['for an outage without a finding', verdict('down', 'router-problem'), [], '/clusters/c1?action=details'],
    ['with a replica down', verdict('degraded', 'replica-unreachable'), [], '/clusters/c1?action=details'],
    ['for a primary that is stopped during a pause', { ...dead, pause }, [], 'remedy'],
    ['without probes', { isStale: true }, [], '/status'],
  ])('%s', (_, change, running, expected) => {
    const shown = detail(change);
    const action = primaryActionOf(shown.cluster, situationOf(shown), running);
    expect(action === 'remedy' ? action : action.href).toBe(expected);
  });
});

describe('what happens next', () => {
  const withReason = ({ health }: typeof down, code: string, description: string) =>
    ({ health: { ...health, reasons: [...health.reasons, ...verdict('atRisk', code, description).health.reasons] } });
  it.each<[string, Partial<ClusterSummary>]>([
    ['If the primary dies now, db2:3306 is promoted automatically.', {}],
    ['No automatic recovery: it is disabled for this cluster.', dead],
    ['A failover starts after 10 s of silence.', { ...silent, ...withReason(down, 'failover-held', 'A failover starts after 10 s of silence.') }],
    ['Applications could not commit.', withReason(verdict('degraded', 'former-primary-down'), 'failover-blocks-commits', 'Applications could not commit.')],
    ['This is the last known state. Do not count on a failover.', { isStale: true }],
  ])('%s', (expected, change) => {
    const shown = detail(change);
    expect(nextText(shown, situationOf(shown), english)).toBe(expected);
  });
});

describe('a running recovery', () => {
  const repoint = { step: 'repoint', target: key('db3'), endedAt: 'noon' };
  const planned = { plan: { candidate: key('db2') } };
  it.each<[string, object, object[], boolean]>([
    ['The agents are electing the new primary.', {}, [], true],
    ['The candidate is db2:3306. Last step: Point at the new source (db3:3306).', planned, [repoint], true],
    ['The candidate is db2:3306. Step: Promote.', planned, [{ step: 'promote', target: key('db2'), endedAt: null }, repoint], false],
    ['Its changes are being undone.', { ...planned, isBeingUndone: true }, [], false],
    ['', { ...planned, kind: 'readOnlyPrimary' }, [], false],
  ])('says "%s"', (expected, change, steps, isElection) => {
    const recovery = { uid: 'u', kind: 'deadPrimary', failed: key('db1'), ...change } as RecoveryRecord;
    expect(ofRecovery(recovery, steps as StepView[], isElection, english).progress).toBe(expected);
  });
});

describe('a drill', () => {
  const replaced = { successor: key('db2') };
  it.each<[string, Partial<ClusterSummary>, object, boolean]>([
    ['explains the outage that follows its fault', down, { drill: { successor: null } }, true],
    ['explains the repair', verdict('degraded', 'former-primary-down'), { drill: replaced }, true],
    ['does not explain an outage before its fault', down, { drill: null }, false],
    ['does not explain an outage after its failover', down, { drill: replaced }, false],
    ['explains nothing when it has ended', down, { state: 'failed', drill: { successor: null } }, false],
  ])('%s', (_, change, job, expected) => expect(isCausedByDrill(detail(change).cluster, [{ state: 'running', ...job } as JobView])).toBe(expected));
});
