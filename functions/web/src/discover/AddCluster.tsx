import { Text } from '@mantine/core';
import { useT } from '../i18n/I18n';
import { CreateCluster } from '../setup/CreateCluster';
import { Setup } from './Setup';

/** The two ways to add a cluster, the recommended one first. */
export function AddCluster() {
  const t = useT();
  return (
    <>
      <CreateCluster />
      <Text>{t('clusters.existing')}</Text>
      <Setup />
    </>
  );
}
