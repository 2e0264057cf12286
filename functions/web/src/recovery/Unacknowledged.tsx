import { Card, Group, Stack, Text, Title } from '@mantine/core';
import { useState } from 'react';
import { Link } from 'wouter';
import { paths } from '../api/paths';
import { useRecoveries } from '../api/queries';
import { ActionButton } from '../common/ActionButton';
import { ErrorNotice } from '../common/ErrorNotice';
import { Name } from '../common/Name';
import { StatusBadge } from '../common/StatusBadge';
import { When } from '../common/When';
import { useT } from '../i18n/I18n';
import { CommentDialog } from './CommentDialog';
import { LossBadge } from './LossBadge';
import { lossOf, recoveryTitle } from './summary';

const most = 3;

/** Who took over last night, and whether anything was lost. */
export function Unacknowledged() {
  const t = useT();
  const [uid, setUid] = useState<string | null>(null);
  const { data, error } = useRecoveries(0, { unacknowledged: 'true' });
  if (!data?.items.length) return <ErrorNotice error={error} />;
  // Repairs and failed attempts that came later must not push a change of the primary out of sight.
  const shown = data.items.toSorted((a, b) => Number(lossOf(b) !== null) - Number(lossOf(a) !== null)).slice(0, most);
  return (
    <Card withBorder p="sm" component="section" aria-label={t('recoveries.unacknowledged')}>
      <Stack gap="xs">
        <Group justify="space-between">
          <Title order={2} size="h5">{t('recoveries.unacknowledged')}</Title>
          {data.items.length > most && <Link className="link" href="/recoveries?open=1">{t('recoveries.more', { n: data.total })}</Link>}
        </Group>
        {shown.map((r) => (
          <Group key={r.uid} gap="xs" justify="space-between" data-recovery={r.uid}>
            <div>
              <Link className="link" href={`/recoveries/${encodeURIComponent(r.uid)}`}><Name text={recoveryTitle(r, t)} /></Link>
              <Text size="sm"><strong><Name text={r.clusterAlias || r.clusterName} /></strong> · <When at={r.startedAt} /></Text>
            </div>
            <Group gap="xs">
              <StatusBadge status={r.result} />
              <LossBadge recovery={r} />
              <ActionButton role="operator" variant="default" onClick={() => setUid(r.uid)}>{t('cluster.acknowledge')}</ActionButton>
            </Group>
          </Group>
        ))}
      </Stack>
      {uid && <CommentDialog path={paths.recovery(uid, '/acknowledge')} onClose={() => setUid(null)} />}
    </Card>
  );
}
