import { Card, Stack, Title } from '@mantine/core';
import { ApiError } from '../api/ApiError';
import { Loaded } from '../common/Loaded';
import { useT } from '../i18n/I18n';
import { CreateForm } from './CreateForm';
import { InitHint } from './InitHint';
import { useHosts } from './queries';

/** Offers to create a protected cluster from joined hosts. */
export function CreateCluster() {
  const t = useT();
  const hosts = useHosts();
  // A user who may not list hosts, or whose manager is too old to have any, can still discover a cluster.
  const isUnavailable = hosts.error instanceof ApiError && [403, 404].includes(hosts.error.status);
  if (hosts.isPending || isUnavailable) return null;
  return (
    <Card withBorder p="sm" data-create>
      <Stack gap="sm">
        <Title order={2} size="h5">{t('create.title')}</Title>
        <Loaded query={hosts}>{(view) => (view.isEnabled ? <CreateForm hosts={view.hosts} /> : <InitHint />)}</Loaded>
      </Stack>
    </Card>
  );
}
