import type { ClusterSummary, Finding } from '../api/types';

export type ClusterState = 'recovering' | 'broken' | 'stale' | 'warning' | 'problems' | 'blocked' | 'manual' | 'healthy';

const order: ClusterState[] = ['recovering', 'broken', 'stale', 'warning', 'problems', 'blocked', 'manual', 'healthy'];

export const stateColor: Record<ClusterState, string> = { recovering: 'blue', broken: 'red', stale: 'dark', warning: 'orange', problems: 'yellow', blocked: 'grape', manual: 'grape', healthy: 'green' };

/** A finding that says that clients are without service, or are about to be. */
export function isBroken(finding: Finding): boolean {
  if (finding.code === 'noProblem' || finding.isSkippable || finding.isDowntimed) return false;
  return finding.action.startsWith('recover') || finding.action === 'makeWritable' || /^(dead|unreachable|locked|noWriteable|outdated|all)/.test(finding.code);
}

export const isWarning = (finding: Finding): boolean => finding.code !== 'noProblem' || finding.warnings.length > 0;

/** What would forbid a failover, even one by hand. */
export const blockerOf = (cluster: ClusterSummary) => cluster.outlook?.blockers.find((b) => b.code !== 'not-automatic');

/** The badge of a cluster. It refines the service's verdict, and is never better than that. */
export function stateOf(cluster: ClusterSummary): ClusterState {
  if (cluster.isRecovering) return 'recovering';
  if (cluster.findings.some(isBroken) || (cluster.health.state === 'down' && !cluster.isStale)) return 'broken';
  if (cluster.isStale) return 'stale';
  if (cluster.findings.some(isWarning)) return 'warning';
  if (cluster.instancesWithProblems > 0) return 'problems';
  if (cluster.outlook && (!cluster.outlook.candidate || blockerOf(cluster))) return 'blocked';
  if (cluster.health.state === 'degraded') return 'problems';
  if (cluster.failoverHold) return 'manual';
  return cluster.health.state === 'healthy' ? 'healthy' : 'warning';
}

export interface RankedCluster {
  cluster: ClusterSummary;
  state: ClusterState;
}

/** Worst first, then by name. */
export function rank(clusters: ClusterSummary[]): RankedCluster[] {
  return clusters
    .map((cluster) => ({ cluster, state: stateOf(cluster) }))
    .sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state) || a.cluster.alias.localeCompare(b.cluster.alias, undefined, { numeric: true }));
}

/** Whether every word of the filter is somewhere in what is shown of the cluster, or in `more`. */
export function matches(ranked: RankedCluster, filter: string, more = ''): boolean {
  const { cluster, state } = ranked;
  const primary = cluster.primary ? `${cluster.primary.engine} ${cluster.primary.host}:${cluster.primary.port}` : '';
  const text = [more, cluster.alias, cluster.name, cluster.clusterId, cluster.domain, primary, cluster.durability, state, ...cluster.findings.map((f) => `${f.code} ${f.description}`)].join(' ').toLowerCase();
  return filter.toLowerCase().split(/\s+/).every((word) => text.includes(word));
}
