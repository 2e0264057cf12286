import { describe, expect, it } from 'vitest';
import type { AnswerView, ClusterSummary, HoldView } from '../../api/types';
import { detail, english, finding, key, verdict } from '../fixture';
import type { Running } from '../running';
import { primaryActionOf } from './primaryAction';
import { nextText, situationOf } from './situation';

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
