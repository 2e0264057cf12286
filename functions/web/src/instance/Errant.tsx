import { Alert, Button, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { get } from '../api/client';
import { keyText } from '../api/key';
import { paths } from '../api/paths';
import type { ErrantReport, InstanceView } from '../api/types';
import { Loaded } from '../common/Loaded';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';

/** A diverged instance and its remedy. The transactions load on request, because that reads binary logs. */
export function Errant({ instance }: { instance: InstanceView }) {
  const t = useT();
  const [shows, setShows] = useState(false);
  return (
    <Alert color="red" title={t('errant.title')}>
      <Stack gap={6} align="flex-start">
        <Text size="sm">{t('errant.help')}</Text>
        {shows && <Transactions instance={instance} />}
        {!shows && instance.key.engine === 'mysql' && <Button size="xs" variant="default" onClick={() => setShows(true)}>{t('errant.show')}</Button>}
      </Stack>
    </Alert>
  );
}

function Transactions({ instance }: { instance: InstanceView }) {
  const t = useT();
  const path = paths.instance(instance.key, '/errant');
  const report = useQuery({ queryKey: ['errant', path, instance.errantGtidSet], queryFn: ({ signal }) => get<ErrantReport>(path, signal), retry: false });
  return (
    <Loaded query={report}>
      {({ transactions, note }) => (
        <>
          {transactions.map(({ gtid, changes }) => (
            <Text key={gtid} size="sm" className="mono"><Name text={`${gtid}: ${changes.map((c) => c.statement || `${c.kind} ${c.table}`).join('; ')}`} /></Text>
          ))}
          {note && <Text size="sm"><Said text={note} /></Text>}
          <Text size="sm"><Name text={t('errant.more', { instance: keyText(instance.key) })} /></Text>
        </>
      )}
    </Loaded>
  );
}
