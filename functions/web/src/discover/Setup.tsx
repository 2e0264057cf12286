import { Alert, Badge, Card, Group, NativeSelect, SimpleGrid, Stack, Text, TextInput, Title } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import { Link } from 'wouter';
import { keyText } from '../api/key';
import { useClusters, useConfiguration } from '../api/queries';
import type { InstanceView } from '../api/types';
import { ActionButton } from '../common/ActionButton';
import { Copyable } from '../common/Copyable';
import { ErrorNotice } from '../common/ErrorNotice';
import { Name } from '../common/Name';
import { useChange } from '../common/useChange';
import { useQueryValue } from '../common/useQueryValue';
import { useT } from '../i18n/I18n';
import { EnableFailover } from './EnableFailover';
import { engines, products } from './products';

const filters = 'RecoverMasterClusterFilters';

/** From nothing to a monitored cluster, with what is still missing. */
export function Setup() {
  const t = useT();
  const [address, setAddress] = useState('');
  // In the address, so that it outlasts the restart of step 2.
  const [label, setLabel] = useQueryValue('product');
  const product = products.find((p) => p.label === label) ?? products[0]!;
  const { engine, account } = product;
  const { port, settings, anyOf } = engines[engine];
  const keys = useConfiguration().data?.keys as Record<string, string> | undefined;
  const isSet = (names: string[]) => keys && names.some((name) => !['', '[]'].includes(keys[name] ?? ''));
  const hasCluster = useClusters().data?.some((c) => c.primary?.engine === engine);
  const send = useChange<InstanceView>();
  const found = send.data;
  return (
    <Stack gap="sm">
      <NativeSelect maw={320} label={t('discover.engine')} data={products.map((p) => p.label)} value={product.label} onChange={(e) => setLabel(e.currentTarget.value)} />
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="sm">
        <Step name="account" title={t(account.length > 0 ? 'setup.account' : 'setup.agent')}>
          <Text size="sm">{t(account.length > 0 ? 'setup.password' : 'setup.agentHelp')}</Text>
          {account.length > 0 && <Copyable text={account.join('\n')} />}
        </Step>
        <Step name="configure" title={t('setup.configure')} isDone={isSet(anyOf)}>
          <Text size="sm">{t('setup.configureHelp')} {engine === 'mysql' && t('setup.replication')}</Text>
          <Copyable text={JSON.stringify(settings, null, 2)} />
          <Copyable text="ham4db up --config ham4db.conf.json" />
        </Step>
        <Step name="add" title={t('setup.add')} isDone={hasCluster}>
          <Text size="sm">{t('discover.help')}</Text>
          <Group component="form" align="end" onSubmit={(e) => e.preventDefault()}>
            <TextInput flex={1} label={t('discover.address')} placeholder={`db1.example.com:${port}`} value={address} onChange={(e) => setAddress(e.currentTarget.value)} />
            <ActionButton type="submit" size="sm" role="operator" disabled={!address.trim()} loading={send.isPending} onClick={() => send.mutate({ path: '/instances', engine, body: { instance: address.trim() } })}>{t('discover.submit')}</ActionButton>
          </Group>
          <ErrorNotice error={send.error} />
          {found && <Alert color="green" role="status"><Link className="link" href={`/clusters/${encodeURIComponent(found.clusterId)}`}><Name text={t('discover.found', { instance: keyText(found.key) })} /></Link></Alert>}
        </Step>
        <Step name="enable" title={t('setup.enable')} isDone={isSet([filters])}><EnableFailover setting={filters} /></Step>
      </SimpleGrid>
    </Stack>
  );
}

function Step({ name, title, isDone, children }: { name: string; title: string; isDone?: boolean; children: ReactNode }) {
  const t = useT();
  return (
    <Card withBorder p="sm" data-setup={name} data-done={isDone === undefined ? undefined : String(isDone)}>
      <Stack gap="xs">
        <Group justify="space-between">
          <Title order={2} size="h5">{title}</Title>
          {isDone !== undefined && <Badge variant="light" color={isDone ? 'green' : 'orange'}>{t(isDone ? 'setup.done' : 'setup.missing')}</Badge>}
        </Group>
        {children}
      </Stack>
    </Card>
  );
}
