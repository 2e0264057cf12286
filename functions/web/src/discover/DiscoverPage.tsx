import { Stack, Title } from '@mantine/core';
import { useT } from '../i18n/I18n';
import { AddCluster } from './AddCluster';

export function DiscoverPage() {
  const t = useT();
  return (
    <Stack>
      <Title order={1} size="h2">{t('discover.title')}</Title>
      <AddCluster />
    </Stack>
  );
}
