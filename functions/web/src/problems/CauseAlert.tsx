import { Alert, Badge, Group, Text } from '@mantine/core';
import { Link } from 'wouter';
import { keyText } from '../api/key';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';
import { causeText, isUrgent, planOf, runbookOf, type Cause } from './causes';

export function CauseAlert({ cause, alias, answer }: { cause: Cause; alias?: string; answer?: string }) {
  const t = useT();
  const { finding: f, same } = cause;
  const title = (
    <Group gap="xs">
      {alias && <Link className="link" href={`/clusters/${encodeURIComponent(f.clusterId)}`}><Name text={alias} /></Link>}
      <Name text={causeText(cause, t)} />
      {f.isDowntimed && <Badge color="gray">{t('problems.downtimed')}</Badge>}
    </Group>
  );
  return (
    <Alert p="sm" data-cause={f.code} color={isUrgent(f) ? 'red' : f.isDowntimed || f.isSkippable ? 'gray' : 'orange'} title={title}>
      {f.code !== 'noProblem' && !cause.isFormer && <Said text={f.description} />} {answer && <strong><Name text={answer} /></strong>}
      {same.length > 1 && <Text size="xs" lineClamp={3}><Name text={same.map((one) => keyText(one.instance)).join(', ')} /></Text>}
      <Group mt={4} gap="md">
        <Link className="link" href={runbookOf(f)}>{t('runbook.title')}</Link>
        <Link className="link" href={planOf(f)}>{t('cluster.plan')}</Link>
      </Group>
    </Alert>
  );
}
