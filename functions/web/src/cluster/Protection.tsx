import { Code, Stack, Text } from '@mantine/core';
import { keyText } from '../api/key';
import type { ClusterProtection } from '../api/types';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';
import { protectionWord } from './protectionWord';

/** Whether a cluster is protected, and otherwise what it lacks, each item with its remedy. */
export function Protection({ protection }: { protection: ClusterProtection }) {
  const t = useT();
  // The remedies are for a setup, and nobody should follow them during a failover.
  const lacks = protection.isFailingOver ? [] : protection.lacks;
  return (
    <Stack gap="sm" data-protected={protection.isProtected}>
      <Text size="sm">{t(`${protectionWord(protection)}.help`)}</Text>
      {lacks.map((lack) => (
        <div key={lack.code + lack.description + lack.remedy} data-lack={lack.code}>
          <Text size="sm" fw={600}><Said text={lack.description} /> <Code fw={400}>{lack.code}</Code></Text>
          {lack.servers.length > 0 && <Text size="xs" className="mono"><Name text={lack.servers.map(keyText).join(', ')} /></Text>}
          <Text size="sm"><Said text={lack.remedy} /></Text>
        </div>
      ))}
    </Stack>
  );
}
