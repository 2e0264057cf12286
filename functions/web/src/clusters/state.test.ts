import { describe, expect, it } from 'vitest';
import type { ClusterSummary, Finding } from '../api/types';
import { cluster, english, finding, key, verdict } from '../cluster/fixture';
import { causesOf } from '../problems/causes';
import { reasonText } from './reason';
import { matches, rank } from './state';

const dead = finding({ code: 'deadPrimary', action: 'recoverPrimary', isPrimary: true, description: 'cannot be reached' });
const errant = finding({ warnings: ['errantGtid'], isPrimary: true });

describe('reasonText', () => {
  it.each<[string, Partial<ClusterSummary>]>([
    ['The primary db1:3306 accepts writes', {}],
    ['The primary is dead: db1:3306', { ...verdict('down', 'no-writable-primary'), findings: [errant, dead] }],
    ['The router has no writer.', { ...verdict('down', 'router-problem', 'The router has no writer.'), findings: [errant] }],
    ['A barrier is on.', { ...verdict('down', 'no-writable-primary', 'A barrier is on.'), findings: [errant] }],
    ['A replica of this server has diverged: db1:3306', { ...verdict('atRisk', 'topology-warning'), findings: [errant] }],
    ['The former primary is down: db3:3306', { ...verdict('degraded', 'former-primary-down'), findings: [finding({ code: 'formerPrimaryDown', instance: key('db3') })] }],
    ['A failover would not start automatically', verdict('atRisk', 'failover-not-automatic')],
    ['Not monitored since noon', { ...verdict('degraded', 'not-monitored'), isStale: true, probedAt: 'noon' }],
  ])('%s', (expected, change) => expect(reasonText(cluster(change), english)).toBe(expected));
});

describe('rank', () => {
  it("follows the service's verdict alone, and puts numbers in their order", () => {
    const list = [
      cluster({ alias: 'c10', findings: [dead] }),
      cluster({ alias: 'c9' }),
      cluster({ alias: 'x', ...verdict('atRisk', 'drift') }),
      cluster({ alias: 'z', ...verdict('down', 'router-problem') }),
      cluster({ alias: 'y', ...verdict('degraded', 'recovering'), isRecovering: true }),
    ];
    expect(rank(list).map(({ alias }) => alias)).toEqual(['z', 'y', 'x', 'c9', 'c10']);
  });
});

describe('causesOf', () => {
  const cutOff = Array.from({ length: 100 }, () => finding({ code: 'firstTierReplicaFailingToConnectToPrimary' }));
  const seen = (findings: Finding[]) => causesOf(findings).map((c) => [c.finding.code, c.same.length, c.cutOff]);
  it('counts replicas with the primary that they lost', () => expect(seen([...cutOff, finding({ code: 'deadPrimary', isPrimary: true, isLastCheckValid: false })])).toEqual([['deadPrimary', 1, 100]]));
  it('does not blame a primary that answers', () => expect(seen([...cutOff, finding({ code: 'noWriteablePrimary', isPrimary: true, isLastCheckValid: true })])).toEqual([['noWriteablePrimary', 1, 0], [cutOff[0]!.code, 100, 0]]));
});

describe('matches', () => {
  const one = cluster({ ...verdict('down', 'no-writable-primary'), findings: [dead] });
  it.each([['', true], ['SHOP', true], ['db1:33', true], ['dead reached', true], ['mysql down', true], ['dead absent', false]])('%s', (filter, expected) => expect(matches(one, filter)).toBe(expected));
});
