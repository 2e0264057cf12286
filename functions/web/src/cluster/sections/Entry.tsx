import { Badge, Group, Text } from '@mantine/core';
import type { ReactNode } from 'react';
import { Name } from '../../common/Name';

interface Props {
  name: string;
  state: string;
  color: string;
  /** Empty ones are left out. */
  lines: string[];
  children?: ReactNode;
}

/** One item of a section's list: what it is, its state in a word, and details. */
export function Entry({ name, state, color, lines, children }: Props) {
  return (
    <li>
      <Group justify="space-between" gap="xs" wrap="nowrap" align="start">
        <Text size="sm"><Name text={name} /></Text>
        <Badge color={color} variant="light" tt="none" flex="none">{state}</Badge>
      </Group>
      {lines.filter(Boolean).map((line) => <Text key={line} size="xs" c="dimmed"><Name text={line} /></Text>)}
      {children}
    </li>
  );
}
