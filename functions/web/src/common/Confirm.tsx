import { Button, Group, Stack, Text } from '@mantine/core';
import { useT } from '../i18n/I18n';
import { Dialog } from './Dialog';
import { ErrorNotice } from './ErrorNotice';
import { useChange, type Change } from './useChange';

/** Says what follows from a change, and makes it. */
export function Confirm({ action, text, change, onClose }: { action: string; text: string; change: Change; onClose: () => void }) {
  const t = useT();
  const send = useChange(onClose);
  return (
    <Dialog title={action} onClose={onClose}>
      <Stack>
        <Text>{text}</Text>
        <ErrorNotice error={send.error} />
        <Group justify="flex-end">
          <Button variant="default" onClick={onClose}>{t('cancel')}</Button>
          <Button loading={send.isPending} onClick={() => send.mutate(change)}>{action}</Button>
        </Group>
      </Stack>
    </Dialog>
  );
}
