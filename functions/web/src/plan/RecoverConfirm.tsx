import { Card, Group, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { keyText, sameKey } from '../api/key';
import { paths } from '../api/paths';
import { useRefusal } from '../api/queries';
import type { ClusterDetail, OperationResource } from '../api/types';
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
  const mayNot = useMay('operator');
  const start = useChange<OperationResource>((run) => onStarted(run.uid));
  const isPrimary = members.some((m) => keyText(m.key) === failed && sameKey(m.key, cluster.primary));
  const recover = { path: paths.cluster(cluster.clusterId, '/recover'), body: { instance: failed } };
  const force = { path: paths.cluster(cluster.clusterId, '/force-failover'), body: {} };
  const isHealthy = !cluster.findings.some((f) => keyText(f.instance) === failed && f.code !== 'noProblem');
  const refused = useRefusal(recover.path, recover.body, mayNot === null && !isHealthy);
  const refusal = isHealthy ? t('recover.notNeeded') : refused;
  const forceRefusal = useRefusal(force.path, force.body, mayNot === null && isPrimary);
  const isMeant = typed === cluster.alias;
  return (
    <Card withBorder p="sm" component="section" aria-label={t('recover.title')}>
      <Stack component="form" gap="sm" onSubmit={(e) => e.preventDefault()}>
        <ErrorNotice error={start.error} />
        <Group align="end" gap="xs">
          <TypeName isNext={cluster.answers.length > 0} name={cluster.alias} value={typed} onChange={setTyped} />
          <ActionButton type="submit" size="sm" role="operator" refusal={refusal} disabled={!isMeant} loading={start.isPending} onClick={() => start.mutate(recover)}>{t('recover.now')}</ActionButton>
          {isPrimary && <ActionButton size="sm" role="operator" color="red" variant="light" styles={{ label: { whiteSpace: 'normal' } }} refusal={forceRefusal} disabled={!isMeant} loading={start.isPending} onClick={() => start.mutate(force)}>{t('recover.force')}</ActionButton>}
        </Group>
        <Text size="sm">{refusal ? <Said text={refusal} /> : t('recover.help')} {isPrimary && t('recover.forceHelp')}</Text>
      </Stack>
    </Card>
  );
}
