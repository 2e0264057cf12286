import { Badge, Code, Group, Stack, Text } from '@mantine/core';
import type { CheckView } from '../api/types';
import { useT } from '../i18n/I18n';
import { Said } from './Said';

const colors = { pass: 'green', warn: 'yellow', fail: 'red' };

/** The results of a readiness check or a preflight. */
export function CheckLines({ lines }: { lines: CheckView['lines'] }) {
  const t = useT();
  return (
    <Stack gap="xs">
      {lines.map((line) => (
        <Group key={line.description} gap="xs" wrap="nowrap" align="baseline" data-check={line.topic} data-status={line.status}>
          <Badge color={colors[line.status]} variant="light" tt="none" flex="none">{t(`check.${line.status}`)}</Badge>
          <Text size="sm"><Said text={line.description} /> {line.fix && <Code><Said text={line.fix} /></Code>}</Text>
        </Group>
      ))}
    </Stack>
  );
}
