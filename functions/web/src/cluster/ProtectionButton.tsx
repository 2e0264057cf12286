import { Button, Group } from '@mantine/core';
import { useState } from 'react';
import type { ClusterDetail } from '../api/types';
import { ActionButton } from '../common/ActionButton';
import { Dialog } from '../common/Dialog';
import { useT } from '../i18n/I18n';
import { ProtectDialog } from '../setup/ProtectDialog';
import { Protection } from './Protection';
import { protectionWord } from './protectionWord';

/** Says whether a cluster is protected, and opens the details. It has no warning color, because an unprotected cluster can be healthy. */
export function ProtectionButton({ detail }: { detail: ClusterDetail }) {
  const t = useT();
  const [shown, show] = useState<'details' | 'protect' | null>(null);
  const { protection } = detail.cluster;
  const label = t(protectionWord(protection));
  return (
    <>
      <Button size="compact-sm" px="sm" radius="xl" flex="none" color="green" variant={protection.isProtected ? 'light' : 'default'} onClick={() => show('details')}>{label}</Button>
      {shown === 'details' && (
        <Dialog size="xl" title={label} onClose={() => show(null)}>
          <Protection protection={protection} />
          {!protection.isProtected && !protection.isFailingOver && (
            <Group justify="flex-end" mt="md">
              <ActionButton size="sm" role="admin" onClick={() => show('protect')}>{t('protect.open')}</ActionButton>
            </Group>
          )}
        </Dialog>
      )}
      {shown === 'protect' && <ProtectDialog detail={detail} onClose={() => show(null)} />}
    </>
  );
}
