import { Group, Text } from '@mantine/core';
import { useState } from 'react';
import { Link } from 'wouter';
import { useClusters } from '../api/queries';
import type { SettingsView } from '../api/types';
import { ActionButton } from '../common/ActionButton';
import { Confirm } from '../common/Confirm';
import { useT } from '../i18n/I18n';

export function GlobalSwitch({ settings }: { settings: SettingsView }) {
  const t = useT();
  const [asks, setAsks] = useState(false);
  const isOff = settings.areRecoveriesDisabled;
  const action = t(isOff ? 'banner.switchOn' : 'status.switchOff');
  const clusters = useClusters().data;
  return (
    <Group>
      <Text>{t('status.autoRecoveries')}: <strong>{t(isOff ? 'status.off' : 'status.on')}</strong></Text>
      <ActionButton role="admin" variant="default" onClick={() => setAsks(true)}>{action}</ActionButton>
      {clusters && <Link className="link" href="/">{t('status.covered', { n: clusters.filter((cluster) => cluster.health.isFailoverReady).length, total: clusters.length })}</Link>}
      {asks && <Confirm action={action} text={t(isOff ? 'status.confirmOn' : 'status.confirmOff')} change={{ path: '/settings', body: { areRecoveriesDisabled: !isOff } }} onClose={() => setAsks(false)} />}
    </Group>
  );
}
