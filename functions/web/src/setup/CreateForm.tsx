import { Group, Stack, Title } from '@mantine/core';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { query } from '../api/paths';
import { ActionButton } from '../common/ActionButton';
import { useT } from '../i18n/I18n';
import { HostChoice } from './HostChoice';
import { isClusterName, NameInput } from './NameInput';
import { PairChoice } from './PairChoice';
import { PreviewDialog } from './PreviewDialog';
import { agentJoin, TokenCommand } from './TokenCommand';
import type { HostView, SetupBody, WhenTooFew } from './types';

const isFree = (host: HostView) => host.kind === 'database' && host.cluster === '' && !host.isRemoved;

/** From a join token to the confirmed plan of a new cluster. */
export function CreateForm({ hosts }: { hosts: HostView[] }) {
  const t = useT();
  const [, navigate] = useLocation();
  const [checked, setChecked] = useState<string[]>([]);
  const [name, setName] = useState('');
  const [whenTooFew, setWhenTooFew] = useState<WhenTooFew>('degrade');
  // A copy, so that what is confirmed is what was previewed, even if the hosts change.
  const [previewed, setPreviewed] = useState<SetupBody | null>(null);
  const free = hosts.filter(isFree);
  const chosen = checked.filter((one) => free.some((host) => host.name === one));
  const isPair = chosen.length === 2;
  const preview = () => setPreviewed({ action: 'create', hosts: chosen, ...(isPair ? { whenTooFew } : {}) });
  const showProgress = () => {
    setPreviewed(null);
    navigate(`/${query({ setup: name })}`);
  };
  return (
    <Stack gap="sm">
      <Title order={3} size="h6">{t('create.stepJoin')}</Title>
      <TokenCommand help={t('token.agentHelp')} command={agentJoin} />
      <Title order={3} size="h6">{t('create.stepHosts')}</Title>
      <HostChoice hosts={free} chosen={chosen} onChange={setChecked} />
      {isPair && <PairChoice value={whenTooFew} onChange={setWhenTooFew} />}
      <Title order={3} size="h6">{t('create.stepName')}</Title>
      <NameInput value={name} onChange={setName} />
      <Group>
        <ActionButton size="sm" role="admin" disabled={chosen.length === 0 || !isClusterName(name)} onClick={preview}>{t('preview.open')}</ActionButton>
      </Group>
      {previewed && <PreviewDialog name={name} body={previewed} onStarted={showProgress} onClose={() => setPreviewed(null)} />}
    </Stack>
  );
}
