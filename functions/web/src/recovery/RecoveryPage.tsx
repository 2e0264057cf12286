import { Alert, Card, Group, List, SimpleGrid, Stack, Text, Title } from '@mantine/core';
import { useState } from 'react';
import { Link } from 'wouter';
import { paths } from '../api/paths';
import { useRecovery, useCluster } from '../api/queries';
import type { RecoveryDetail } from '../api/types';
import { holdText } from '../clusters/outlook';
import { ActionButton } from '../common/ActionButton';
import { Loaded } from '../common/Loaded';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { StatusBadge } from '../common/StatusBadge';
import { When } from '../common/When';
import { useNow } from '../common/useNow';
import { useI18n } from '../i18n/I18n';
import { RecoveryPlanView } from '../plan/RecoveryPlanView';
import { BeforeAndAfter } from './BeforeAndAfter';
import { CommentDialog } from './CommentDialog';
import { Deliveries } from './Deliveries';
import { LossBadge } from './LossBadge';
import { lossOf, recoveryTitle, took } from './summary';
import { Timeline } from './Timeline';

export const RecoveryPage = ({ uid }: { uid: string }) => <Loaded query={useRecovery(uid)}>{(detail) => <View detail={detail} />}</Loaded>;

function View({ detail: { recovery: r, steps } }: { detail: RecoveryDetail }) {
  const i18n = useI18n();
  const { t, clock } = i18n;
  const [asks, setAsks] = useState(false);
  const now = useNow(r.endedAt ? 60_000 : 200);
  const hold = useCluster(r.clusterId).data?.cluster.failoverHold;
  return (
    <Stack>
      <Group><Link className="link" href={`/clusters/${encodeURIComponent(r.clusterId)}`}><Name text={r.clusterAlias || r.clusterName} /></Link></Group>
      <Group>
        <Title order={1} size="h2"><Name text={recoveryTitle(r, t)} /></Title>
        <StatusBadge status={r.result} />
      </Group>
      <SimpleGrid cols={{ base: 1, xs: 2, md: 4 }}>
        <Fact name={t('action.reason')} value={t(r.code === 'noProblem' ? `kind.${r.kind}` : `finding.${r.code}`)} />
        <Fact name={t('recovery.duration')} value={took(r, r.endedAt ? Date.parse(r.endedAt) : now.getTime())} />
        <Fact name={t('recovery.actor')} value={r.actor === 'ham4db' ? t('recovery.automatic') : r.actor} />
        <Card withBorder p="sm"><Text size="sm" c="dimmed">{t('recovery.started')}</Text><Text fw={600}><When at={r.startedAt} /></Text></Card>
      </SimpleGrid>
      {r.plan && lossOf(r) && (
        <Card withBorder p="sm" component="section" aria-label={t('loss.title')}>
          <Text size="sm" component="div"><LossBadge recovery={r} /> <Said text={r.plan.loss.description} /></Text>
        </Card>
      )}
      {r.errors.length > 0 && <Alert color="red" title={t('recovery.errors')}><List>{r.errors.map((e) => <List.Item key={e}><Said text={e} /></List.Item>)}</List></Alert>}
      {r.acknowledgement ? (
        <Alert color="green"><Name text={t('recovery.acknowledged', { who: r.acknowledgement.by, when: clock(r.acknowledgement.at), comment: r.acknowledgement.comment })} /></Alert>
      ) : r.endedAt && (
        <Alert color="orange">
          <Group justify="space-between"><Text size="sm">{t('recovery.notAcknowledged')} {hold?.recoveryUid === r.uid && holdText(hold, i18n)}</Text><ActionButton role="operator" onClick={() => setAsks(true)}>{t('cluster.acknowledge')}</ActionButton></Group>
        </Alert>
      )}
      <Title order={2} size="h4">{t('recovery.timeline')}</Title>
      <Timeline steps={steps} isRunning={r.endedAt === null} />
      <BeforeAndAfter recovery={r} />
      <Deliveries recoveryUid={r.uid} />
      {r.plan && <RecoveryPlanView plan={r.plan} isDone={lossOf(r) !== null} />}
      {asks && <CommentDialog path={paths.recovery(r.uid, '/acknowledge')} onClose={() => setAsks(false)} />}
    </Stack>
  );
}

function Fact({ name, value }: { name: string; value: string }) {
  return <Card withBorder p="sm"><Text size="sm" c="dimmed">{name}</Text><Text fw={600} className="tabular"><Name text={value} /></Text></Card>;
}
