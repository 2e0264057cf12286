import { Checkbox, Group } from '@mantine/core';
import { useState } from 'react';
import { ActionButton } from '../common/ActionButton';
import { useQueryValue } from '../common/useQueryValue';
import { useT } from '../i18n/I18n';
import { PreviewDialog } from './PreviewDialog';

interface Props {
  name: string;
  host: string;
  fromBackup: boolean;
  onStarted: () => void;
}

/** Adds a joined host to a cluster. Unlike other servers, it first gets the cluster's settings. */
export function AddHost({ name, host, fromBackup, onStarted }: Props) {
  const t = useT();
  const [confirm, setConfirm] = useState(false);
  const [isPreviewed, setPreviewed] = useState(false);
  const [, setShown] = useQueryValue('setup');
  const showProgress = () => {
    setShown(name);
    onStarted();
  };
  return (
    <>
      <Checkbox label={t('rebuild.confirm', { server: host })} checked={confirm} onChange={(e) => setConfirm(e.currentTarget.checked)} />
      <Group justify="flex-end">
        <ActionButton role="admin" variant="default" onClick={() => setPreviewed(true)}>{t('rebuild.plan')}</ActionButton>
      </Group>
      {isPreviewed && <PreviewDialog name={name} body={{ action: 'add', hosts: [host], confirm, fromBackup }} onStarted={showProgress} onClose={() => setPreviewed(false)} />}
    </>
  );
}
