import { Badge, Group, Stack } from '@mantine/core';
import { useState } from 'react';
import { ActionButton } from '../common/ActionButton';
import { Name } from '../common/Name';
import { useT } from '../i18n/I18n';
import { isClusterName, NameInput } from './NameInput';
import { PreviewDialog } from './PreviewDialog';
import { agentJoin, TokenCommand } from './TokenCommand';
import type { HostView, SetupBody } from './types';

interface Props {
  /** Empty if the cluster has none that a setup can use. */
  alias: string;
  /** The host names of the cluster's members. */
  members: string[];
  hosts: HostView[];
  onStarted: (name: string) => void;
}

/** From a join token to the confirmed plan that protects an existing cluster. */
export function ProtectForm({ alias, members, hosts, onStarted }: Props) {
  const t = useT();
  const [typed, setTyped] = useState('');
  const [previewed, setPreviewed] = useState<{ name: string; body: SetupBody } | null>(null);
  const name = alias || typed;
  const hasJoined = (member: string) => hosts.some((host) => host.kind === 'database' && !host.isRemoved && host.name.toLowerCase() === member.toLowerCase());
  const preview = () => setPreviewed({ name, body: { action: 'protect', hosts: members } });
  return (
    <Stack gap="sm">
      {!members.every(hasJoined) && <TokenCommand help={t('token.agentHelp')} command={agentJoin} />}
      <Stack gap={4} aria-live="polite">
        {members.map((member) => (
          <Group key={member} gap="xs" data-host={member}>
            <Name text={member} />
            <Badge variant="light" color={hasJoined(member) ? 'green' : 'orange'}>{t(hasJoined(member) ? 'protect.joined' : 'protect.notJoined')}</Badge>
          </Group>
        ))}
      </Stack>
      {alias === '' && <NameInput value={typed} onChange={setTyped} />}
      <Group justify="flex-end">
        <ActionButton size="sm" role="admin" disabled={!isClusterName(name)} onClick={preview}>{t('preview.open')}</ActionButton>
      </Group>
      {previewed && <PreviewDialog {...previewed} onStarted={() => onStarted(previewed.name)} onClose={() => setPreviewed(null)} />}
    </Stack>
  );
}
