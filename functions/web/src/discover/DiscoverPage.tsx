import { Stack, Title } from '@mantine/core';
import { useT } from '../i18n/I18n';
import { CreateCluster } from '../setup/CreateCluster';
import { Setup } from './Setup';

export function DiscoverPage() {
  const t = useT();
  return (
    <Stack>
      <Title order={1} size="h2">{t('discover.title')}</Title>
      <Setup />
      <CreateCluster />
    </Stack>
  );
}
