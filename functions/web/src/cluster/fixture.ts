import type { ClusterDetail, ClusterSummary, Finding, HealthState, InstanceRole, InstanceView } from '../api/types';
import { en } from '../i18n/en';
import { fill } from '../i18n/fill';
import type { I18n } from '../i18n/I18n';

export const key = (host: string) => ({ engine: 'mysql' as const, host, port: 3306 });

export const english: I18n = { language: 'en', choose: () => undefined, t: (name, values) => fill(en[name], values), say: (text) => text, clock: (at) => at };

/** An instance for unit tests. */
export function member(host: string, source: string | null, change: { role?: InstanceRole; valid?: boolean; running?: boolean; dataCenter?: string; problems?: string[]; logUpdates?: boolean } = {}): InstanceView {
  return {
    key: key(host),
    source: source === null ? null : key(source),
    role: change.role ?? (source === null ? 'primary' : 'replica'),
    freshness: { isLastCheckValid: change.valid ?? true },
    lastCheckError: change.valid === false ? 'Connection refused' : '',
    problems: change.problems ?? [],
    downtime: null,
    maintenance: null,
    isDemoted: false,
    errantGtidSet: '',
    promotionRule: 'neutral',
    snapshot: {
      dataCenter: change.dataCenter ?? '',
      isReadOnly: source !== null,
      lagSeconds: source === null ? null : 0,
      logBin: true,
      logReplicaUpdates: change.logUpdates ?? true,
      semiSync: { sourceActive: source === null, replicaActive: source !== null, connectedReplicas: 2 },
      replication: source === null ? null : { isRunning: change.running ?? true },
    },
  } as unknown as InstanceView;
}

export const finding = (change: Partial<Finding>): Finding =>
  ({ clusterId: 'c1', instance: key('db1'), code: 'noProblem', action: 'none', warnings: [], isSkippable: false, isDowntimed: false, description: '', ...change }) as Finding;

/** A verdict with one reason. */
export const verdict = (state: HealthState, code: string, description = ''): Pick<ClusterSummary, 'health'> =>
  ({ health: { state, reasons: [{ code, state, description, command: '' }], isFailoverReady: false } });

/** A healthy, protected cluster for unit tests. */
export const cluster = (change: Partial<ClusterSummary> = {}): ClusterSummary => ({
  clusterId: 'c1', name: 'db1:3306', alias: 'shop', domain: '', primary: key('db1'), durability: 'asynchronous', instances: 3, instancesWithProblems: 0, lagSeconds: null,
  findings: [], outlook: { candidate: key('db2'), blockers: [], blocksCommits: false }, answers: [], isRecovering: false, probedAt: null, isStale: false, pause: null, failoverHold: null,
  health: { state: 'healthy', reasons: [], isFailoverReady: true }, protection: { isProtected: true, lacks: [], isFailingOver: false, electionTerm: null }, ...change,
});

export const detail = (change: Partial<ClusterSummary> = {}): ClusterDetail =>
  ({ cluster: cluster(change), members: [member('db1', null), member('db2', 'db1')], state: { activeRecovery: null, lastRecovery: null, block: null } }) as ClusterDetail;
