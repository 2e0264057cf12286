import { Button } from '@mantine/core';
import { useState } from 'react';
import type { ClusterProtection } from '../api/types';
import { Dialog } from '../common/Dialog';
import { useT } from '../i18n/I18n';
import { Protection } from './Protection';

/** Says whether a cluster is protected, and opens the details. It has no warning color, because an unprotected cluster can be healthy. */
export function ProtectionButton({ protection }: { protection: ClusterProtection }) {
  const t = useT();
  const [isOpen, setOpen] = useState(false);
  const label = t(protection.isProtected ? 'protection.yes' : 'protection.no');
  return (
    <>
      <Button size="compact-xs" radius="xl" flex="none" color="green" variant={protection.isProtected ? 'light' : 'default'} onClick={() => setOpen(true)}>{label}</Button>
      {isOpen && <Dialog size="xl" title={label} onClose={() => setOpen(false)}><Protection protection={protection} /></Dialog>}
    </>
  );
}
