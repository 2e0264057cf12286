import type { ClusterSummary, HealthState } from '../api/types';

const worstFirst: HealthState[] = ['down', 'degraded', 'atRisk', 'healthy'];

const position = (cluster: ClusterSummary): number => worstFirst.indexOf(cluster.health.state);

export const needsAttention = (cluster: ClusterSummary): boolean => cluster.health.state !== 'healthy';

/** Worst first, then by name. */
export function rank(clusters: ClusterSummary[]): ClusterSummary[] {
  return clusters.toSorted((a, b) => position(a) - position(b) || a.alias.localeCompare(b.alias, undefined, { numeric: true }));
}

/** Whether every word of the filter is somewhere in what is shown of the cluster, or in `more`. */
export function matches(cluster: ClusterSummary, filter: string, more = ''): boolean {
  const primary = cluster.primary ? `${cluster.primary.engine} ${cluster.primary.host}:${cluster.primary.port}` : '';
  const problems = [...cluster.findings, ...cluster.health.reasons].map(({ code, description }) => `${code} ${description}`);
  const text = [more, cluster.alias, cluster.name, cluster.clusterId, cluster.domain, primary, cluster.durability, cluster.health.state, ...problems].join(' ').toLowerCase();
  return filter.toLowerCase().split(/\s+/).every((word) => text.includes(word));
}
