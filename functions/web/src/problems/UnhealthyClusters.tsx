import { Alert, Stack } from '@mantine/core';
import { Link } from 'wouter';
import { paths } from '../api/paths';
import type { ClusterSummary } from '../api/types';
import { Verdict } from '../cluster/Verdict';
import { needsAttention, rank } from '../clusters/state';
import { Name } from '../common/Name';
import { useT } from '../i18n/I18n';

const most = 10;

/** What `ham4db status` lists. Unlike the analysis, it also covers managers, agents and routers. */
export function UnhealthyClusters({ clusters }: { clusters: ClusterSummary[] }) {
  const t = useT();
  const unhealthy = rank(clusters.filter(needsAttention));
  if (unhealthy.length === 0) return <Alert color="green">{t('problems.allHealthy')}</Alert>;
  return (
    <Stack gap="sm">
      {unhealthy.slice(0, most).map((cluster) => (
        <Stack key={cluster.clusterId} gap={4}>
          <strong><Link className="link" href={paths.cluster(cluster.clusterId)}><Name text={cluster.alias} /></Link></strong>
          <Verdict health={cluster.health} />
        </Stack>
      ))}
      {unhealthy.length > most && <Link className="link" href="/?trouble=1">{t('recoveries.more', { n: unhealthy.length })}</Link>}
    </Stack>
  );
}
