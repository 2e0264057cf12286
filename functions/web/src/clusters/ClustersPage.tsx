import { Checkbox, Group, Stack, Text, TextInput, Title } from '@mantine/core';
import { lazy, useDeferredValue, useMemo } from 'react';
import { keyText } from '../api/key';
import { useClusters, useInstances } from '../api/queries';
import type { ClusterSummary } from '../api/types';
import { findingText } from '../common/finding';
import { Loaded } from '../common/Loaded';
import { useQueryValue } from '../common/useQueryValue';
import { useT } from '../i18n/I18n';
import { Unacknowledged } from '../recovery/Unacknowledged';
import { ShownSetup } from '../setup/ShownSetup';
import { ClusterList } from './ClusterList';
import { FailedSeeds } from './FailedSeeds';
import { matches, needsAttention, rank } from './state';

const FirstCluster = lazy(async () => ({ default: (await import('./FirstCluster')).FirstCluster }));

export function ClustersPage() {
  const t = useT();
  return (
    <Stack>
      <Title order={1} size="h2">{t('clusters.title')}</Title>
      <FailedSeeds />
      <ShownSetup />
      <Loaded query={useClusters()}>{(clusters) => <Overview clusters={clusters} />}</Loaded>
    </Stack>
  );
}

function Overview({ clusters }: { clusters: ClusterSummary[] }) {
  const t = useT();
  const [filter, setFilter] = useQueryValue('filter');
  const [only, setOnly] = useQueryValue('trouble');
  const words = useDeferredValue(filter.trim());
  const ranked = useMemo(() => rank(clusters), [clusters]);
  // A large fleet's instances are megabytes: read only for somebody who filters.
  const members = useInstances(words !== '').data;
  const addresses = useMemo(() => {
    const byCluster = new Map<string, string>();
    for (const m of members ?? []) byCluster.set(m.clusterId, `${byCluster.get(m.clusterId) ?? ''} ${keyText(m.key)} ${m.snapshot.instanceAlias}`);
    return byCluster;
  }, [members]);
  const shown = useMemo(() => {
    const more = (c: ClusterSummary) => [addresses.get(c.clusterId), t(`verdict.${c.health.state}`), ...c.findings.map((f) => findingText(f, t))].join(' ');
    return ranked.filter((c) => (only === '' || needsAttention(c)) && matches(c, words, more(c)));
  }, [ranked, only, words, addresses, t]);
  if (clusters.length === 0) return <FirstCluster />;
  const instances = clusters.reduce((sum, c) => sum + c.instances, 0);
  const unhealthy = clusters.filter(needsAttention).length;
  const isAnyDown = ranked[0]?.health.state === 'down';
  return (
    <>
      <Text c={isAnyDown ? 'red' : 'dimmed'} fw={isAnyDown ? 600 : 400}>{t('clusters.summary', { clusters: clusters.length, instances, unhealthy })}</Text>
      <Unacknowledged />
      <Group>
        <TextInput type="search" flex={1} maw={480} miw={200} placeholder={t('clusters.filter')} aria-label={t('list.filter')} value={filter} onChange={(e) => setFilter(e.currentTarget.value)} />
        <Checkbox label={t('clusters.onlyTrouble')} checked={only !== ''} onChange={(e) => setOnly(e.currentTarget.checked ? '1' : '')} />
        <Text size="sm" c="dimmed" role="status">{t('list.count', { shown: shown.length, total: clusters.length })}</Text>
      </Group>
      {shown.length === 0 ? <Text>{filter ? t('list.none', { filter }) : t('list.empty')}</Text> : <ClusterList clusters={shown} />}
    </>
  );
}
