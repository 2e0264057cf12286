import { Badge } from '@mantine/core';
import { useJobs } from '../../api/queries';
import type { ClusterSummary } from '../../api/types';
import { useT } from '../../i18n/I18n';
import { isCausedByDrill } from './situation';

export function DrillBadge({ cluster }: { cluster: ClusterSummary }) {
  const t = useT();
  const jobs = useJobs(cluster.clusterId).data ?? [];
  return isCausedByDrill(cluster, jobs) && <Badge color="blue" variant="light" size="lg" tt="none" mr={8} data-drill>{t('jobs.kind.drill')}</Badge>;
}
