import { Group, Stack, Text } from '@mantine/core';
import { ActionButton } from '../common/ActionButton';
import { Copyable } from '../common/Copyable';
import { ErrorNotice } from '../common/ErrorNotice';
import { useChange } from '../common/useChange';
import { useI18n } from '../i18n/I18n';
import type { JoinTokenView } from './types';

export const agentJoin = (manager: string, token: string): string => `ham4db-agent join ${manager} --token ${token}`;

/** A command that needs a join token. The token is a credential, so it is created only on request and never stored. */
export function TokenCommand({ help, command }: { help: string; command: (manager: string, token: string) => string }) {
  const { t, clock } = useI18n();
  const create = useChange<JoinTokenView>();
  const created = create.data;
  return (
    <Stack gap="xs">
      <Text size="sm">{help}</Text>
      <Copyable text={command(created?.manager ?? 'MANAGER', created?.token ?? 'TOKEN')} />
      <ErrorNotice error={create.error} />
      <Group gap="sm">
        <ActionButton role="admin" variant="default" loading={create.isPending} onClick={() => create.mutate({ path: '/join-tokens', body: {} })}>
          {t(created ? 'token.createAnother' : 'token.create')}
        </ActionButton>
        <Text size="sm" c="dimmed" role="status">{created && t('token.expires', { at: clock(created.expiresAt) })}</Text>
      </Group>
    </Stack>
  );
}
