import { Alert, Button, Group, List, NativeSelect, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { keyText } from '../api/key';
import { paths } from '../api/paths';
import { useDesiredState } from '../api/queries';
import type { DesiredStateView } from '../api/types';
import { ActionButton } from '../common/ActionButton';
import { Dialog } from '../common/Dialog';
import { ErrorNotice } from '../common/ErrorNotice';
import { Loaded } from '../common/Loaded';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useChange } from '../common/useChange';
import { useT } from '../i18n/I18n';

/** What a cluster should look like, how it differs from that, and the durability to change. */
export function DesiredDialog({ clusterId, onClose }: { clusterId: string; onClose: () => void }) {
  const t = useT();
  const query = useDesiredState(clusterId);
  return (
    <Dialog size="lg" title={t('desired.title')} onClose={onClose}>
      <Loaded query={query}>{(view) => <Desired view={view} onClose={onClose} />}</Loaded>
    </Dialog>
  );
}

function Desired({ view, onClose }: { view: DesiredStateView; onClose: () => void }) {
  const t = useT();
  const { durability, members } = view.desired;
  const [acknowledgers, setAcknowledgers] = useState(durability.acknowledgers);
  const [whenTooFew, setWhenTooFew] = useState<string>(durability.whenTooFew);
  const change = useChange(onClose);
  const path = paths.cluster(view.clusterId, '/desired');
  const replicas = members.flatMap(({ key, source }) => (source ? [{ replica: keyText(key), source: keyText(source) }] : []));
  const counts = Array.from({ length: Math.max(replicas.length, durability.acknowledgers) + 1 }, (_, count) => String(count));
  const policies = (['block', 'degrade'] as const).map((value) => ({ value, label: t(`desired.${value}`) }));
  const save = () => change.mutate({ path, body: { whenTooFew, ...(acknowledgers === durability.acknowledgers ? {} : { acknowledgers }) } });
  return (
    <Stack>
      <List size="sm">{replicas.map((names) => <List.Item key={names.replica}><Name text={t('desired.follows', names)} /></List.Item>)}</List>
      {view.differences.length === 0 && <Text size="sm">{t('desired.noDifferences')}</Text>}
      {view.differences.map((difference) => <Alert key={difference.description} color="orange"><Said text={`${difference.description} ${difference.obstacle}`.trim()} /></Alert>)}
      <NativeSelect label={t('desired.acknowledgers')} data={counts} value={acknowledgers} onChange={(e) => setAcknowledgers(Number(e.currentTarget.value))} />
      <NativeSelect label={t('desired.whenTooFew')} data={policies} value={whenTooFew} onChange={(e) => setWhenTooFew(e.currentTarget.value)} />
      <ErrorNotice error={change.error} />
      <Group justify="flex-end">
        <Button variant="default" onClick={onClose}>{t('cancel')}</Button>
        {view.differences.length > 0 && <ActionButton role="operator" variant="default" onClick={() => change.mutate({ path, body: { adopt: true } })}>{t('desired.adopt')}</ActionButton>}
        <ActionButton role="operator" onClick={save}>{t('action.confirm')}</ActionButton>
      </Group>
    </Stack>
  );
}
