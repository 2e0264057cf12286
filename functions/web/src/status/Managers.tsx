import { Badge, Group, Table } from '@mantine/core';
import { useManagers, useWork } from '../api/queries';
import { Loaded } from '../common/Loaded';
import { Name } from '../common/Name';
import { When } from '../common/When';
import { useT } from '../i18n/I18n';
import { Wide } from './Wide';

/** The running managers, and those that are missing without having stopped. */
export function Managers() {
  const t = useT();
  const running = useWork().data?.managers ?? [];
  const seesLess = (name: string) => running.some((manager) => manager.name === name && manager.seesLess);
  return (
    <Loaded query={useManagers()}>
      {(managers) => (
        <Wide label={t('managers.title')} head={[t('clusters.state'), t('managers.manager'), t('work.address'), t('work.version'), t('agents.seen')]}>
          {managers.map((manager) => (
            <Table.Tr key={manager.name} data-manager={manager.name}>
              <Table.Td>
                <Group gap={4}>
                  {manager.isMissing ? <Badge color="red" tt="none">{t('managers.missing')}</Badge> : <Badge color="green" variant="light" tt="none">{t('status.running')}</Badge>}
                  {manager.isLead && <Badge variant="light" tt="none">{t('work.leads')}</Badge>}
                  {seesLess(manager.name) && <Badge color="orange" variant="light" tt="none">{t('work.seesLess')}</Badge>}
                </Group>
              </Table.Td>
              <Table.Td><Name text={manager.name} /></Table.Td>
              <Table.Td className="mono"><Name text={manager.address} /></Table.Td>
              <Table.Td><Name text={manager.version} /></Table.Td>
              <Table.Td><When at={manager.seenAt} /></Table.Td>
            </Table.Tr>
          ))}
        </Wide>
      )}
    </Loaded>
  );
}
