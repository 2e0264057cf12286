import { Alert, Checkbox, Group, List, NativeSelect, Paper, Progress, Stack, Text, TextInput } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { dryRun } from '../api/client';
import { keyText } from '../api/key';
import { paths } from '../api/paths';
import { useRebuilds } from '../api/queries';
import type { ClusterSummary, RebuildAnswer, RebuildRecord } from '../api/types';
import { ActionButton } from '../common/ActionButton';
import { Copyable } from '../common/Copyable';
import { Dialog } from '../common/Dialog';
import { ErrorNotice } from '../common/ErrorNotice';
import { Loaded } from '../common/Loaded';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useChange } from '../common/useChange';
import { useT } from '../i18n/I18n';
import { AddHost } from '../setup/AddHost';
import { useHosts } from '../setup/queries';

const modes = ['add', 'attach', 'rebuild', 'export'] as const;

/** Adds or rebuilds a replica, and shows the cluster's rebuilds. */
export function RebuildDialog({ cluster: { clusterId, alias }, member, onClose }: { cluster: ClusterSummary; member?: string; onClose: () => void }) {
  const t = useT();
  const rebuilds = useRebuilds(clusterId);
  const [mode, setMode] = useState(member ? 'rebuild' : 'add');
  const [instance, setInstance] = useState(member ?? '');
  const [wantsBackup, setWantsBackup] = useState(false);
  const hosts = useHosts().data?.hosts ?? [];
  const joined = hosts.find(({ kind, name, port }) => kind === 'database' && [name, `${name}:${port}`].includes(instance.toLowerCase()));
  const copies = mode === 'add' || mode === 'rebuild';
  const fromBackup = copies && wantsBackup;
  const request = `${mode} ${instance} ${fromBackup}`;
  const path = paths.cluster(clusterId, '/rebuilds');
  return (
    <Dialog size="lg" title={t('rebuild.title')} onClose={onClose}>
      <Stack>
        <NativeSelect label={t('rebuild.mode')} data={modes.map((value) => ({ value, label: t(`rebuild.mode.${value}`) }))} value={mode} onChange={(e) => setMode(e.currentTarget.value)} />
        <TextInput label={t('rebuild.server')} placeholder="host:port" value={instance} onChange={(e) => setInstance(e.currentTarget.value)} />
        {copies && <Checkbox label={t('rebuild.fromBackup')} checked={wantsBackup} onChange={(e) => setWantsBackup(e.currentTarget.checked)} />}
        {/* The key drops a plan and a confirmation that were meant for another request. */}
        {mode === 'add' && joined
          ? <AddHost key={request} name={alias} host={joined.name} fromBackup={fromBackup} onStarted={onClose} />
          : <Request key={request} path={path} body={{ instance, mode, fromBackup }} />}
        <Loaded query={rebuilds}>{(all) => all.map((rebuild) => <Rebuild key={rebuild.uid} path={path} rebuild={rebuild} />)}</Loaded>
      </Stack>
    </Dialog>
  );
}

function Request({ path, body }: { path: string; body: { instance: string; mode: string; fromBackup: boolean } }) {
  const t = useT();
  const [confirm, setConfirm] = useState(false);
  const preview = useMutation({ mutationFn: () => dryRun<RebuildAnswer>(path, body), onMutate: () => setConfirm(false) });
  const start = useChange(preview.reset);
  const plan = preview.data?.plan;
  return (
    <>
      {plan && <List type="ordered" size="sm">{plan.steps.map((step) => <List.Item key={step}><Said text={step} /></List.Item>)}</List>}
      {plan?.refusals.map((refusal) => <Alert key={refusal} color="red"><Said text={refusal} /></Alert>)}
      {plan && plan.commands.length > 0 && <><Text size="sm">{t('rebuild.commands')}</Text><Copyable text={plan.commands.join('\n')} /></>}
      {plan?.needsConfirmation && <Checkbox label={t('rebuild.confirm', { server: keyText(plan.instance) })} checked={confirm} onChange={(e) => setConfirm(e.currentTarget.checked)} />}
      <ErrorNotice error={preview.error ?? start.error} />
      <Group justify="flex-end">
        <ActionButton role="operator" variant="default" loading={preview.isPending} onClick={() => preview.mutate()}>{t('rebuild.plan')}</ActionButton>
        {plan?.refusals.length === 0 && (
          <ActionButton role="operator" refusal={plan.needsConfirmation && !confirm ? t('rebuild.unconfirmed') : null} loading={start.isPending} onClick={() => start.mutate({ path, body: { ...body, confirm } })}>{t('rebuild.start')}</ActionButton>
        )}
      </Group>
    </>
  );
}

function Rebuild({ path, rebuild }: { path: string; rebuild: RebuildRecord }) {
  const t = useT();
  const cancel = useChange();
  const status = t(rebuild.error ? 'rebuild.failed' : `rebuild.phase.${rebuild.phase}`);
  const mayCancel = !rebuild.canceledBy && rebuild.phase !== 'cleanup' && rebuild.phase !== 'ended';
  return (
    <Paper withBorder p="xs">
      <Group justify="space-between">
        <Text size="sm" fw={600} role="status"><Name text={keyText(rebuild.request.instance)} /> · {t(`rebuild.mode.${rebuild.request.mode}`)} · {status}</Text>
        {mayCancel && <ActionButton role="operator" variant="default" onClick={() => cancel.mutate({ path: `${path}/${rebuild.uid}/cancel` })}>{t('cancel')}</ActionButton>}
      </Group>
      {rebuild.percent !== null && <Progress my={4} value={rebuild.percent} aria-label={status} />}
      {[rebuild.progress, rebuild.error, ...rebuild.notes].filter(Boolean).map((line) => <Text key={line} size="sm"><Said text={line} /></Text>)}
      <ErrorNotice error={cancel.error} />
    </Paper>
  );
}
