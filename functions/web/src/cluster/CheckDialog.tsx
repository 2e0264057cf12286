import { Badge, Code, Group, Stack, Text } from '@mantine/core';
import { useCheck } from '../api/queries';
import type { CheckView } from '../api/types';
import { Dialog } from '../common/Dialog';
import { Loaded } from '../common/Loaded';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';

const colors = { pass: 'green', warn: 'yellow', fail: 'red' };

/** Whether a failover would work now, and what it would lose. */
export function CheckDialog({ clusterId, onClose }: { clusterId: string; onClose: () => void }) {
  const t = useT();
  const check = useCheck(clusterId);
  return (
    <Dialog size="xl" title={t('check.title')} onClose={onClose}>
      <Loaded query={check}>{({ lines }) => <Stack gap="xs">{lines.map((line) => <Line key={line.description} line={line} />)}</Stack>}</Loaded>
    </Dialog>
  );
}

function Line({ line }: { line: CheckView['lines'][number] }) {
  const t = useT();
  return (
    <Group gap="xs" wrap="nowrap" align="baseline" data-check={line.topic} data-status={line.status}>
      <Badge color={colors[line.status]} variant="light" tt="none" flex="none">{t(`check.${line.status}`)}</Badge>
      <Text size="sm"><Said text={line.description} /> {line.fix && <Code><Said text={line.fix} /></Code>}</Text>
    </Group>
  );
}
