import { Checkbox, NativeSelect, Stack, Text } from '@mantine/core';
import { Name } from '../common/Name';
import { useT } from '../i18n/I18n';
import type { HostView } from './types';

const products: Record<string, string> = { mariadb: 'MariaDB', mysql: 'MySQL', postgresql: 'PostgreSQL', opengauss: 'openGauss' };

interface Props {
  hosts: HostView[];
  /** The first one becomes the primary. */
  chosen: string[];
  onChange: (chosen: string[]) => void;
}

/** Chooses the hosts of a new cluster, and its primary. */
export function HostChoice({ hosts, chosen, onChange }: Props) {
  const t = useT();
  const without = (name: string) => chosen.filter((other) => other !== name);
  return (
    <Stack gap="xs">
      <Text size="sm" role="status">{hosts.length === 0 ? t('create.noHosts') : t('create.freeHosts', { n: hosts.length })}</Text>
      {hosts.map(({ name, engine, port }) => (
        <Checkbox
          key={name}
          label={<Name text={name} />}
          description={t('create.server', { engine: products[engine] ?? engine, port: String(port) })}
          checked={chosen.includes(name)}
          onChange={(e) => onChange(e.currentTarget.checked ? [...chosen, name] : without(name))}
        />
      ))}
      {chosen.length > 0 && (
        <NativeSelect
          maw={480}
          label={t('create.primary')}
          description={t('create.primaryHelp')}
          data={chosen.toSorted()}
          value={chosen[0]}
          onChange={(e) => onChange([e.currentTarget.value, ...without(e.currentTarget.value)])}
        />
      )}
    </Stack>
  );
}
