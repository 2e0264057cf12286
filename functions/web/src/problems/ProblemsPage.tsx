import { Badge, Stack, Table, Text, Title } from '@mantine/core';
import { Link } from 'wouter';
import { keyText } from '../api/key';
import { useClusters, useFindings, useProblemInstances } from '../api/queries';
import { Loaded } from '../common/Loaded';
import { known } from '../common/known';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';
import { inTermsOf } from '../i18n/terms';
import { CauseAlert } from './CauseAlert';
import { causesOf } from './causes';
import { UnhealthyClusters } from './UnhealthyClusters';

/** Everything that is wrong anywhere, the worst first. */
export function ProblemsPage() {
  const t = useT();
  return (
    <Stack>
      <Title order={1} size="h2">{t('problems.title')}</Title>
      <Title order={2} size="h4">{t('clusters.title')}</Title>
      <Loaded query={useClusters()}>{(clusters) => <UnhealthyClusters clusters={clusters} />}</Loaded>
      <Title order={2} size="h4">{t('problems.findings')}</Title>
      <Loaded query={useFindings()}>
        {(findings) => findings.length === 0 ? <Text c="dimmed">{t('problems.none')}</Text> : (
          <Stack gap="xs">
            {causesOf(findings.map((f) => f.finding)).map((cause) => (
              <CauseAlert key={keyText(cause.finding.instance) + cause.finding.code} cause={cause} alias={findings.find((f) => f.finding === cause.finding)?.clusterAlias} />
            ))}
          </Stack>
        )}
      </Loaded>
      <Title order={2} size="h4">{t('problems.instances')}</Title>
      <Loaded query={useProblemInstances()}>
        {(instances) => instances.length === 0 ? <Text c="dimmed">{t('list.empty')}</Text> : (
          <div className="scroll-x" tabIndex={0} role="region" aria-label={t('problems.instances')}>
            <Table miw={640}>
              <Table.Thead><Table.Tr><Table.Th>{t('history.instance')}</Table.Th><Table.Th>{t('field.problems')}</Table.Th><Table.Th>{t('field.lastError')}</Table.Th></Table.Tr></Table.Thead>
              <Table.Tbody>
                {instances.map((i) => (
                  <Table.Tr key={keyText(i.key)}>
                    <Table.Td className="mono"><Link className="link" href={`/clusters/${encodeURIComponent(i.clusterId)}?instance=${encodeURIComponent(keyText(i.key))}`}><Name text={keyText(i.key)} /></Link></Table.Td>
                    <Table.Td>{i.problems.map((p) => known('problem', p, inTermsOf(i.key, t))).join(', ')}{i.downtime && <Badge ml={6} color="gray">{t('problems.downtimed')}</Badge>}</Table.Td>
                    <Table.Td><Said text={[i.lastCheckError, i.snapshot.replication?.receiverError, i.snapshot.replication?.applierError].filter(Boolean).join('\n')} /></Table.Td>
                  </Table.Tr>
                ))}
              </Table.Tbody>
            </Table>
          </div>
        )}
      </Loaded>
    </Stack>
  );
}
