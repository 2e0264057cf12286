import { Group, NativeSelect, Stack } from '@mantine/core';
import { useState } from 'react';
import { keyText } from '../../api/key';
import { paths } from '../../api/paths';
import type { ClusterDetail } from '../../api/types';
import { ActionButton } from '../../common/ActionButton';
import { Dialog } from '../../common/Dialog';
import { ErrorNotice } from '../../common/ErrorNotice';
import { useChange } from '../../common/useChange';
import { useT } from '../../i18n/I18n';
import { momentOf, StartTime } from './StartTime';

/** Schedules a switchover or a rolling restart. */
export function ScheduleDialog({ detail: { cluster, members }, onClose }: { detail: ClusterDetail; onClose: () => void }) {
  const t = useT();
  const [kind, setKind] = useState('switchover');
  const [to, setTo] = useState('');
  const [at, setAt] = useState('');
  const add = useChange(onClose);
  const kinds = (['switchover', 'rollingRestart'] as const).map((value) => ({ value, label: t(`jobs.kind.${value}`) }));
  const replicas = members.filter((member) => member.role !== 'primary' && !member.isAtStandbySite).map((member) => keyText(member.key));
  const submit = () => add.mutate({ path: paths.cluster(cluster.clusterId, '/jobs'), body: { kind, at: momentOf(at), to: kind === 'switchover' && to ? to : null } });
  return (
    <Dialog title={t('jobs.schedule')} onClose={onClose}>
      <Stack>
        <NativeSelect label={t('jobs.kind')} data={kinds} value={kind} onChange={(e) => setKind(e.currentTarget.value)} />
        {kind === 'switchover' && <NativeSelect label={t('jobs.to')} data={[{ value: '', label: t('jobs.toBest') }, ...replicas]} value={to} onChange={(e) => setTo(e.currentTarget.value)} />}
        <StartTime value={at} onChange={setAt} />
        <ErrorNotice error={add.error} />
        <Group justify="flex-end">
          <ActionButton size="sm" role="operator" disabled={!at} loading={add.isPending} onClick={submit}>{t('jobs.add')}</ActionButton>
        </Group>
      </Stack>
    </Dialog>
  );
}
