import { Checkbox, Table, Text } from '@mantine/core';
import { keyText } from '../api/key';
import type { InstanceView } from '../api/types';
import { Name } from '../common/Name';
import { useI18n } from '../i18n/I18n';
import { healthOf, lagText, marksOf, roleText } from './marks';
import { buildForest, type TreeNode } from './tree';

const flat = (nodes: TreeNode[], depth = 0): { node: TreeNode; depth: number }[] => nodes.flatMap((node) => [{ node, depth }, ...flat(node.children, depth + 1)]);

/** The same as the diagram, as a table. */
interface Props {
  members: InstanceView[];
  filter: string;
  selected: ReadonlySet<string>;
  onOpen: (instance: InstanceView) => void;
  onToggle: (id: string) => void;
}

export function MemberList({ members, filter, selected, onOpen, onToggle }: Props) {
  const { t, say } = useI18n();
  const words = filter.toLowerCase().split(/\s+/);
  const rows = flat(buildForest(members)).filter(({ node: { id, instance: i } }) => {
    const text = [id, i.snapshot.instanceAlias, i.snapshot.version, i.snapshot.dataCenter, roleText(i, t), ...marksOf(i, t).map((m) => m.text)].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  });
  if (rows.length === 0) return <p><Name text={t('list.none', { filter })} /></p>;
  return (
    <div id="servers" className="scroll-x" tabIndex={0} role="region" aria-label={t('cluster.asList')}>
      <Table highlightOnHover horizontalSpacing={6}>
        <Table.Thead>
          <Table.Tr>
            <Table.Th w={36}><span className="visually-hidden">{t('group.move')}</span></Table.Th><Table.Th>{t('plan.instance')}</Table.Th><Table.Th className="wide-only">{t('field.version')}</Table.Th><Table.Th className="wide-only">{t('field.dataCenter')}</Table.Th><Table.Th>{t('field.lag')}</Table.Th><Table.Th className="wide-only">{t('clusters.state')}</Table.Th>
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {rows.map(({ node: { id, instance }, depth }) => (
            <Table.Tr key={id} bg={selected.has(id) ? 'var(--mantine-primary-color-light)' : undefined}>
              <Table.Td>{instance.role !== 'primary' && <Checkbox aria-label={t('group.choose', { instance: id })} checked={selected.has(id)} onChange={() => onToggle(id)} />}</Table.Td>
              <Table.Td style={{ paddingLeft: 6 + depth * 12 }}>
                <button type="button" className="plain-link" onClick={() => onOpen(instance)}><Name text={keyText(instance.key)} /></button> <small className="wide-only">{roleText(instance, t)}</small>
                <Text size="xs" className="narrow-only untrusted" c={healthOf(instance) === 'error' ? 'red' : 'dimmed'}>{[roleText(instance, t), ...marksOf(instance, t).map((m) => m.label)].join(' · ')}</Text>
              </Table.Td>
              <Table.Td className="wide-only"><Name text={instance.snapshot.version} /></Table.Td>
              <Table.Td className="wide-only"><Name text={instance.snapshot.dataCenter} /></Table.Td>
              <Table.Td className="tabular" miw={44}>{lagText(instance) ?? '–'}</Table.Td>
              <Table.Td className="wide-only"><small className="untrusted">{marksOf(instance, t, say).map((m) => m.text).join(' · ')}</small></Table.Td>
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
    </div>
  );
}
