import { Card, Checkbox, Group, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { keyText, sameKey } from '../api/key';
import { paths } from '../api/paths';
import { useDryRun, useRefusal } from '../api/queries';
import type { ClusterDetail, OperationResource, RecoveryPlan } from '../api/types';
import { ActionButton } from '../common/ActionButton';
import { ErrorNotice } from '../common/ErrorNotice';
import { Said } from '../common/Said';
import { useChange } from '../common/useChange';
import { useMay } from '../common/useMay';
import { useT } from '../i18n/I18n';
import { TypeName } from './TypeName';

/** Starts by hand what the plan shows, after somebody typed which cluster they mean. What the service would refuse is not offered, with its reason. */
export function RecoverConfirm({ detail: { cluster, members }, failed, onStarted }: { detail: ClusterDetail; failed: string; onStarted: (uid: string) => void }) {
  const t = useT();
  const [typed, setTyped] = useState('');
  const [acceptedLoss, setAcceptedLoss] = useState<string | null>(null);
  const mayNot = useMay('operator');
  const start = useChange<OperationResource>((started) => onStarted(started.uid));
  const isPrimary = members.some((m) => keyText(m.key) === failed && sameKey(m.key, cluster.primary));
  const recover = { path: paths.cluster(cluster.clusterId, '/recover'), body: { instance: failed } };
  const force = { path: paths.cluster(cluster.clusterId, '/force-failover'), body: {} };
  const isHealthy = !cluster.findings.some((f) => keyText(f.instance) === failed && f.code !== 'noProblem');
  const refused = useRefusal(recover.path, recover.body, mayNot === null && !isHealthy);
  const refusal = isHealthy ? t('recover.notNeeded') : refused;
  const forced = useDryRun<RecoveryPlan>(force.path, force.body, mayNot === null && isPrimary, isHealthy ? false : 3_000);
  const forceRefusal = forced.error?.message ?? null;
  const refusedLoss = isPrimary && !isHealthy && forced.data?.isExecutable === false && forced.data.loss.verdict === 'known' ? forced.data.loss : null;
  // The consent is for the loss that was shown, and ends if that changes.
  const acceptLoss = refusedLoss?.description === acceptedLoss;
  const run = ({ path, body }: { path: string; body: object }) => start.mutate({ path, body: acceptLoss ? { ...body, acceptLoss } : body });
  const isMeant = typed === cluster.alias;
  return (
    <Card withBorder p="sm" component="section" aria-label={t('recover.title')}>
      <Stack component="form" gap="sm" onSubmit={(e) => e.preventDefault()}>
        <ErrorNotice error={start.error} />
        {refusedLoss && <Checkbox color="red" label={t('recover.acceptLoss')} description={<Said text={refusedLoss.description} />} checked={acceptLoss} onChange={(e) => setAcceptedLoss(e.currentTarget.checked ? refusedLoss.description : null)} />}
        <Group align="end" gap="xs">
          <TypeName isNext={cluster.answers.length > 0} name={cluster.alias} value={typed} onChange={setTyped} />
          <ActionButton type="submit" size="sm" role="operator" refusal={refusal} disabled={!isMeant} loading={start.isPending} onClick={() => run(recover)}>{t('recover.now')}</ActionButton>
          {isPrimary && <ActionButton size="sm" role="operator" color="red" variant="light" styles={{ label: { whiteSpace: 'normal' } }} refusal={forceRefusal} disabled={!isMeant} loading={start.isPending} onClick={() => run(force)}>{t('recover.force')}</ActionButton>}
        </Group>
        <Text size="sm">{refusal ? <Said text={refusal} /> : t('recover.help')} {isPrimary && t('recover.forceHelp')}</Text>
      </Stack>
    </Card>
  );
}
