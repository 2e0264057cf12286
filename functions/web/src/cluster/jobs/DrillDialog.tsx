import { Alert, Checkbox, Group, NativeSelect, Stack } from '@mantine/core';
import { useState } from 'react';
import { paths } from '../../api/paths';
import { useRefusal } from '../../api/queries';
import type { ClusterSummary } from '../../api/types';
import { ActionButton } from '../../common/ActionButton';
import { Dialog } from '../../common/Dialog';
import { ErrorNotice } from '../../common/ErrorNotice';
import { Said } from '../../common/Said';
import { useChange } from '../../common/useChange';
import { useT } from '../../i18n/I18n';
import { TypeName } from '../../plan/TypeName';
import { momentOf, StartTime } from './StartTime';

export function DrillDialog({ cluster, onClose }: { cluster: ClusterSummary; onClose: () => void }) {
  const t = useT();
  const path = paths.cluster(cluster.clusterId, '/jobs');
  const [fault, setFault] = useState('kill');
  const [switchBack, setSwitchBack] = useState(false);
  const [at, setAt] = useState('');
  const [typed, setTyped] = useState('');
  const refusal = useRefusal(path, { kind: 'drill' }, true);
  const start = useChange(onClose);
  const faults = (['kill', 'isolate'] as const).map((value) => ({ value, label: t(`drill.${value}`) }));
  const submit = () => start.mutate({ path, body: { kind: 'drill', fault, switchBack, at: momentOf(at), confirm: true } });
  return (
    <Dialog size="lg" title={t('drill.title')} onClose={onClose}>
      <Stack>
        <Alert color="orange">{refusal ? <Said text={refusal} /> : t('drill.help')}</Alert>
        <NativeSelect label={t('drill.fault')} data={faults} value={fault} onChange={(e) => setFault(e.currentTarget.value)} />
        <Checkbox label={t('drill.switchBack')} checked={switchBack} onChange={(e) => setSwitchBack(e.currentTarget.checked)} />
        <StartTime isOptional value={at} onChange={setAt} />
        <ErrorNotice error={start.error} />
        <Group align="end" gap="xs">
          <TypeName isNext={false} name={cluster.alias} value={typed} onChange={setTyped} />
          <ActionButton size="sm" role="operator" color="red" refusal={refusal} disabled={typed !== cluster.alias} loading={start.isPending} onClick={submit}>{t(at ? 'jobs.add' : 'drill.begin')}</ActionButton>
        </Group>
      </Stack>
    </Dialog>
  );
}
