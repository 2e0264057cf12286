import { Badge, Code, Group, Stack, Text } from '@mantine/core';
import type { ClusterHealth } from '../api/types';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';

const colors = { healthy: 'green', atRisk: 'yellow', degraded: 'orange', down: 'red' };

/** The reasons for the service's verdict, each with the command to run next. */
export function Verdict({ health }: { health: ClusterHealth }) {
  const t = useT();
  return (
    <Stack gap={4} data-verdict={health.state}>
      {health.reasons.map((reason) => (
        <Group key={reason.code + reason.description} gap="xs" wrap="nowrap" align="baseline">
          <Badge color={colors[reason.state]} variant="light" tt="none" flex="none">{t(`verdict.${reason.state}`)}</Badge>
          <Text size="sm"><Said text={reason.description} /> {reason.command && <Code><Name text={reason.command} /></Code>}</Text>
        </Group>
      ))}
    </Stack>
  );
}
