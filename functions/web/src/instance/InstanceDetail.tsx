import { Alert, Stack, Text, Title } from '@mantine/core';
import type { ClusterSummary, InstanceView } from '../api/types';
import { Name } from '../common/Name';
import { Risks } from '../common/Risks';
import { Said } from '../common/Said';
import { useI18n } from '../i18n/I18n';
import { inTermsOf } from '../i18n/terms';
import { Charts } from './Charts';
import { Errant } from './Errant';
import { Facts } from './Facts';
import { groupsOf } from './groups';
import { InstanceActions } from './InstanceActions';
import { RecentEvents } from './RecentEvents';
import { Tags } from './Tags';

export function InstanceDetail({ cluster, instance, onMove }: { cluster: ClusterSummary; instance: InstanceView; onMove: () => void }) {
  const { t: translate, say } = useI18n();
  const t = inTermsOf(instance.key, translate);
  const r = instance.snapshot.replication;
  return (
    <Stack>
      {!instance.freshness.isLastCheckValid && <Alert color="red" title={t('mark.unreachable')}><Said text={instance.lastCheckError} /></Alert>}
      {r?.receiverError && <Alert color="red" title={`${t('field.receiverError')} (${r.receiverErrorNumber})`}><Name text={r.receiverError} /><Text size="sm" mt={4}>{t('instance.repair')}</Text></Alert>}
      {r?.applierError && <Alert color="red" title={`${t('field.applierError')} (${r.applierErrorNumber})`}><Name text={r.applierError} /><Text size="sm" mt={4}>{t('instance.repair')}</Text></Alert>}
      {instance.errantGtidSet && <Errant key={instance.errantGtidSet} instance={instance} />}
      <Risks risks={instance.snapshot.risks} />
      <InstanceActions cluster={cluster} instance={instance} onMove={onMove} />
      <Charts instance={instance} />
      {groupsOf(instance, t, say).map((group) => (
        <section key={group.title}>
          <Title order={2} size="h5" mb={4}>{group.title}</Title>
          <Facts facts={group.facts} />
        </section>
      ))}
      <Tags instance={instance} />
      <RecentEvents instance={instance} />
    </Stack>
  );
}
