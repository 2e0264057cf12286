import { Text } from '@mantine/core';
import { useQueryValue } from '../common/useQueryValue';
import { AddCluster } from '../discover/AddCluster';
import { useT } from '../i18n/I18n';

/** The empty page: create a cluster, or discover an existing one. */
export function FirstCluster() {
  const t = useT();
  const [shownSetup] = useQueryValue('setup');
  if (shownSetup !== '') return null;
  return (
    <>
      <Text>{t('clusters.none')}</Text>
      <AddCluster />
    </>
  );
}
