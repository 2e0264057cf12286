import { Table } from '@mantine/core';
import type { ReactNode } from 'react';

/** A table that scrolls within itself on a narrow screen. */
export function Wide({ label, head, children }: { label: string; head: string[]; children: ReactNode }) {
  return (
    <div className="scroll-x" tabIndex={0} role="region" aria-label={label}>
      <Table miw={480} verticalSpacing={4}>
        <Table.Thead><Table.Tr>{head.map((text) => <Table.Th key={text}>{text}</Table.Th>)}</Table.Tr></Table.Thead>
        <Table.Tbody>{children}</Table.Tbody>
      </Table>
    </div>
  );
}
