import { Button, Group, Stack, Textarea } from '@mantine/core';
import { useState } from 'react';
import { Dialog } from '../common/Dialog';
import { ErrorNotice } from '../common/ErrorNotice';
import { useChange } from '../common/useChange';
import { useT } from '../i18n/I18n';

/** Acknowledges with a comment. */
export function CommentDialog({ path, onClose }: { path: string; onClose: () => void }) {
  const t = useT();
  const [comment, setComment] = useState('');
  const send = useChange(onClose);
  return (
    <Dialog onClose={onClose} title={t('cluster.acknowledge')}>
      <Stack>
        <Textarea label={t('recovery.comment')} placeholder={t('recovery.seen')} data-autofocus value={comment} onChange={(e) => setComment(e.currentTarget.value)} />
        <ErrorNotice error={send.error} />
        <Group justify="flex-end">
          <Button variant="default" onClick={onClose}>{t('cancel')}</Button>
          <Button loading={send.isPending} onClick={() => send.mutate({ path, body: { comment: comment.trim() || t('recovery.seen') } })}>{t('cluster.acknowledge')}</Button>
        </Group>
      </Stack>
    </Dialog>
  );
}
