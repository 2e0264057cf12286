import { Alert, List } from '@mantine/core';
import { keyText } from '../api/key';
import { useFailedSeeds } from '../api/queries';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';

const most = 10;

/** The configured seeds that could not be discovered. Their clusters are not monitored. */
export function FailedSeeds() {
  const t = useT();
  const seeds = useFailedSeeds().data ?? [];
  if (seeds.length === 0) return null;
  return (
    <Alert color="orange" title={t('seeds.failed', { count: seeds.length })}>
      <List>{seeds.slice(0, most).map((seed) => <List.Item key={keyText(seed.key)}><Name text={keyText(seed.key)} />: <Said text={seed.error} /></List.Item>)}</List>
    </Alert>
  );
}
