import { Group, SegmentedControl, Stack, Switch, Text, TextInput } from '@mantine/core';
import { useMediaQuery } from '@mantine/hooks';
import { lazy, Suspense, useCallback, useMemo, useState } from 'react';
import { useLocation } from 'wouter';
import { keyText } from '../api/key';
import { useClusterTags } from '../api/queries';
import type { ClusterDetail, InstanceView } from '../api/types';
import { Name } from '../common/Name';
import { useMay } from '../common/useMay';
import { useQueryValue } from '../common/useQueryValue';
import { useT } from '../i18n/I18n';
import { InstanceDrawer } from '../instance/InstanceDrawer';
import { switchoverPage } from '../plan/links';
import { dataCenterColors } from './dataCenters';
import { judgeDrop } from './drop';
import { chosenOf, judgeGroup } from './group';
import { MemberList } from './MemberList';
import { Moves, type Move } from './Moves';
import { SelectionBar } from './SelectionBar';

// Requested with this module, so that it loads while the cluster is being fetched.
const diagram = import('./Diagram');
const Diagram = lazy(async () => ({ default: (await diagram).Diagram }));
const many = 60;

/** A cluster's servers as a diagram or a list, in which replicas can be moved. */
export function Servers({ detail: { cluster, members } }: { detail: ClusterDetail }) {
  const t = useT();
  const [, navigate] = useLocation();
  const [chosen, choose] = useQueryValue('instance');
  const [view, setView] = useQueryValue('view');
  const [compactText, setCompact] = useQueryValue('compact');
  const [filter, setFilter] = useQueryValue('filter');
  const [move, setMove] = useState<Move | null>(null);
  const [selected, setSelected] = useState<ReadonlySet<string>>(new Set());
  const mayNot = useMay('operator');
  // A diagram that is narrower than two boxes shows nothing.
  const isNarrow = useMediaQuery('(max-width: 48em)', false, { getInitialValueInEffect: false });
  const shown = filter ? 'list' : view || (isNarrow ? 'list' : 'tree');
  const isCompact = compactText === '' ? members.length > many : compactText === '1';
  const colors = useMemo(() => dataCenterColors(members.map((m) => m.snapshot.dataCenter)), [members]);
  const instance = members.find((m) => keyText(m.key) === chosen);
  const open = useCallback((i: InstanceView) => choose(keyText(i.key)), [choose]);

  const tags = useClusterTags(cluster.clusterId).data;
  const group = chosenOf(members, selected);
  const toggle = useCallback((one: string) => setSelected((before) => {
    const next = new Set(before);
    if (!next.delete(one)) next.add(one);
    return next;
  }), []);

  const drop = (dragged: InstanceView[], target: InstanceView) => {
    if (dragged.length > 1) {
      if (judgeGroup(members, dragged, target).movers.length > 0) setMove({ group: dragged, target });
      return;
    }
    const [one] = dragged;
    if (!one) return;
    const verdict = judgeDrop(members, one, target);
    if (verdict.may) setMove({ group: dragged, target });
    else if (verdict.wantsSwitchover) navigate(switchoverPage(cluster.clusterId, one.key));
  };
  const closeMove = () => {
    if (move && move.group.length > 1 && move.target) setSelected(new Set());
    setMove(null);
  };

  return (
    <Stack gap="xs" className="cluster-servers">
      <Group justify="space-between" gap="xs">
        <Group gap="md">
          <TextInput type="search" size="xs" w={140} aria-label={t('list.filter')} placeholder={t('cluster.filter')} value={filter} onChange={(e) => setFilter(e.currentTarget.value)} />
          {shown === 'tree' && [...colors].map(([name, color]) => <Text key={name} size="sm" span><span className="legend-dot" style={{ background: color }} /><Name text={name} /></Text>)}
        </Group>
        <Group gap="sm">
          {shown === 'tree' && <Switch size="sm" label={t('cluster.compact')} checked={isCompact} onChange={(e) => setCompact(e.currentTarget.checked ? '1' : '0')} />}
          <SegmentedControl size="xs" value={shown} onChange={setView} readOnly={filter !== ''} data={[{ value: 'tree', label: t('cluster.asTree') }, { value: 'list', label: t('cluster.asList') }]} />
        </Group>
      </Group>
      {shown === 'list' ? (
        <MemberList members={members} filter={filter} selected={selected} onOpen={open} onToggle={toggle} />
      ) : (
        <Suspense fallback={<div style={{ height: 400 }} />}>
          <Diagram key={cluster.clusterId} clusterId={cluster.clusterId} members={members} tags={tags} isCompact={isCompact} chosen={chosen} selected={selected} mayDrag={mayNot === null} onOpen={open} onToggle={toggle} onDrop={drop} />
          <Text size="xs" c="dimmed" className="wide-only">{t('cluster.dragHint')} {t('group.hint')}</Text>
        </Suspense>
      )}
      {chosen && <InstanceDrawer cluster={cluster} address={chosen} instance={instance} onClose={() => choose('')} onMove={(i) => setMove({ group: [i], target: null })} />}
      {group.length > 0 && <SelectionBar count={group.length} onMove={() => setMove({ group, target: null })} onClear={() => setSelected(new Set())} />}
      {move && <Moves clusterId={cluster.clusterId} members={members} move={move} onTarget={(target) => setMove({ ...move, target })} onClose={closeMove} />}
    </Stack>
  );
}
