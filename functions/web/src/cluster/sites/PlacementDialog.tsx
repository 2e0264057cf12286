import { Checkbox, Divider, Group, NativeSelect, NumberInput, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { keyText } from '../../api/key';
import { paths } from '../../api/paths';
import { useSites } from '../../api/queries';
import type { ServerPlacement, SitesView } from '../../api/types';
import { ActionButton } from '../../common/ActionButton';
import { Dialog } from '../../common/Dialog';
import { ErrorNotice } from '../../common/ErrorNotice';
import { Loaded } from '../../common/Loaded';
import { useChange } from '../../common/useChange';
import { useT } from '../../i18n/I18n';

/** Changes the zone, the site and the rules of one server at a time, and acknowledgment across zones. */
export function PlacementDialog({ clusterId, onClose }: { clusterId: string; onClose: () => void }) {
  const t = useT();
  const query = useSites(clusterId);
  return <Dialog size="lg" title={t('placement.title')} onClose={onClose}><Loaded query={query}>{(view) => <Placement view={view} />}</Loaded></Dialog>;
}

function Placement({ view }: { view: SitesView }) {
  const t = useT();
  const servers = view.sites.flatMap((site) => site.servers);
  const [chosen, setChosen] = useState('');
  const server = servers.find(({ key }) => keyText(key) === chosen) ?? servers[0];
  const change = useChange();
  const path = paths.cluster(view.clusterId, '/placement');
  return (
    <Stack>
      <NativeSelect label={t('plan.instance')} data={servers.map(({ key }) => keyText(key))} value={server && keyText(server.key)} onChange={(e) => setChosen(e.currentTarget.value)} />
      {server && <ServerForm key={keyText(server.key)} server={server} path={path} />}
      <Divider />
      <Text size="sm">{t(view.acrossZones ? 'placement.isAcrossZones' : 'placement.isAnyZone')}</Text>
      <ErrorNotice error={change.error} />
      <Group justify="flex-end">
        <ActionButton role="operator" variant="default" loading={change.isPending} onClick={() => change.mutate({ path, body: { acrossZones: !view.acrossZones } })}>
          {t(view.acrossZones ? 'placement.allowAnyZone' : 'placement.requireZone')}
        </ActionButton>
      </Group>
    </Stack>
  );
}

function ServerForm({ server: { key, zone, site, priority, neverPromote, neverAcknowledge }, path }: { server: ServerPlacement; path: string }) {
  const t = useT();
  const [values, setValues] = useState({ zone, site, priority, neverPromote, neverAcknowledge });
  const change = useChange();
  const edit = (part: Partial<typeof values>) => {
    change.reset();
    setValues({ ...values, ...part });
  };
  return (
    <Stack gap="xs">
      <Group grow>
        <TextInput label={t('placement.zone')} value={values.zone} onChange={(e) => edit({ zone: e.currentTarget.value })} />
        <TextInput label={t('placement.site')} value={values.site} onChange={(e) => edit({ site: e.currentTarget.value })} />
        <NumberInput label={t('placement.priority')} hideControls allowDecimal={false} value={values.priority} onChange={(value) => edit({ priority: Number(value) || 0 })} />
      </Group>
      <Checkbox label={t('placement.neverPromote')} checked={values.neverPromote} onChange={(e) => edit({ neverPromote: e.currentTarget.checked })} />
      <Checkbox label={t('placement.neverAcknowledge')} checked={values.neverAcknowledge} onChange={(e) => edit({ neverAcknowledge: e.currentTarget.checked })} />
      <ErrorNotice error={change.error} />
      <Group justify="flex-end">
        <Text size="sm" role="status">{change.isSuccess && t('placement.saved')}</Text>
        <ActionButton role="operator" loading={change.isPending} onClick={() => change.mutate({ path, body: { instances: [keyText(key)], ...values } })}>{t('placement.save')}</ActionButton>
      </Group>
    </Stack>
  );
}
