import { Code, Group, Stack, Text } from '@mantine/core';
import type { ClusterHealth } from '../api/types';
import { HealthBadge } from '../common/HealthBadge';
import { Name } from '../common/Name';
import { Said } from '../common/Said';

/** The reasons for the service's verdict, each with the command to run next. */
export function Verdict({ health }: { health: ClusterHealth }) {
  return (
    <Stack gap={6} data-verdict={health.state}>
      {health.reasons.map((reason) => (
        <Group key={reason.code + reason.description} gap="xs" wrap="nowrap" align="baseline">
          <HealthBadge state={reason.state} w={88} />
          <Text size="sm"><Said text={reason.description} /> {reason.command && <Code display="inline-block"><Name text={reason.command} /></Code>}</Text>
        </Group>
      ))}
    </Stack>
  );
}
