import { Badge, Button, Group, SegmentedControl, Stack, Switch, Text, TextInput, Title } from '@mantine/core';
import { useMediaQuery } from '@mantine/hooks';
import { lazy, Suspense, useCallback, useMemo, useState } from 'react';
import { Link, useLocation } from 'wouter';
import { keyText } from '../api/key';
import { useClusterTags } from '../api/queries';
import type { ClusterDetail, InstanceView } from '../api/types';
import { ActionButton } from '../common/ActionButton';
import { Name } from '../common/Name';
import { useMay } from '../common/useMay';
import { useQueryValue } from '../common/useQueryValue';
import { useT } from '../i18n/I18n';
import { InstanceDrawer } from '../instance/InstanceDrawer';
import { ShownSetup } from '../setup/ShownSetup';
import { ClusterSettings } from './ClusterSettings';
import { DesiredDialog } from './DesiredDialog';
import { RollingRestartDialog } from './RollingRestartDialog';
import { dataCenterColors } from './dataCenters';
import { judgeDrop } from './drop';
import { chosenOf, judgeGroup } from './group';
import { Headline } from './Headline';
import { Legend } from './Legend';
import { MemberList } from './MemberList';
import { ProtectionButton } from './ProtectionButton';
import { Moves, type Move } from './Moves';
import { RebuildDialog } from './RebuildDialog';
import { SelectionBar } from './SelectionBar';

// Asked for with this module and not when it is drawn: its cluster's answer comes meanwhile.
const diagram = import('./Diagram');
const Diagram = lazy(async () => ({ default: (await diagram).Diagram }));
const many = 60;

export function ClusterView({ detail }: { detail: ClusterDetail }) {
  const t = useT();
  const [, navigate] = useLocation();
  const [chosen, choose] = useQueryValue('instance');
  const [view, setView] = useQueryValue('view');
  const [compactText, setCompact] = useQueryValue('compact');
  const [move, setMove] = useState<Move | null>(null);
  const [settings, setSettings] = useState(false);
  const [showsRestart, setShowsRestart] = useState(false);
  const [showsDesired, setShowsDesired] = useState(false);
  const [showsRebuilds, setShowsRebuilds] = useState(false);
  const [selected, setSelected] = useState<ReadonlySet<string>>(new Set());
  const mayNot = useMay('operator');
  // A diagram that is narrower than two boxes shows nothing.
  const isNarrow = useMediaQuery('(max-width: 48em)', false, { getInitialValueInEffect: false });
  const [filter, setFilter] = useQueryValue('filter');
  const shown = filter ? 'list' : view || (isNarrow ? 'list' : 'tree');
  const { cluster, members } = detail;
  const id = encodeURIComponent(cluster.clusterId);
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
    else if (verdict.wantsTakeover) navigate(`/clusters/${id}/plan?takeover=${encodeURIComponent(keyText(one.key))}`);
  };
  const closeMove = () => {
    if (move && move.group.length > 1 && move.target) setSelected(new Set());
    setMove(null);
  };

  return (
    <Stack gap="sm">
      <div className="cluster-title">
        <Group gap="sm" wrap="nowrap" miw={0}>
          <Title order={1} size="h2" miw={0}><Name short text={cluster.alias} /></Title>
          <Badge variant="default" tt="none" title={t(`durability.${cluster.durability}.help`)}>{t(`durability.${cluster.durability}`)}</Badge>
          <ProtectionButton detail={detail} />
        </Group>
        <Group gap={4}>
          <Button component={Link} size="compact-sm" variant="default" href={`/clusters/${id}/plan?takeover=auto`}>{t('search.takeOver')}</Button>
          <Button component={Link} size="compact-sm" variant="default" href={`/clusters/${id}/plan`}>{t('cluster.plan')}</Button>
          <Button component={Link} size="compact-sm" variant="default" href={`/recoveries?cluster=${id}`}>{t('cluster.recoveries')}</Button>
          <Button component={Link} size="compact-sm" variant="default" href={`/clusters/${id}/history`}>{t('cluster.history')}</Button>
          <ActionButton role="viewer" variant="default" onClick={() => setShowsDesired(true)}>{t('desired.title')}</ActionButton>
          <ActionButton role="viewer" variant="default" onClick={() => setShowsRebuilds(true)}>{t('rebuild.title')}</ActionButton>
          <ActionButton role="operator" variant="default" onClick={() => setShowsRestart(true)}>{t('rolling.title')}</ActionButton>
          <ActionButton role="operator" variant="default" onClick={() => setSettings(true)}>{t('cluster.settings')}</ActionButton>
        </Group>
      </div>
      <Headline detail={detail} />
      <ShownSetup />
      <Group justify="space-between" gap="xs">
        <Group gap="md">
          <TextInput type="search" size="xs" aria-label={t('list.filter')} placeholder={t('cluster.filter')} value={filter} onChange={(e) => setFilter(e.currentTarget.value)} />
          {[...colors].map(([name, color]) => <Text key={name} size="sm" span><span className="legend-dot" style={{ background: color }} /><Name text={name} /></Text>)}
        </Group>
        <Group gap="sm">
          <Switch size="sm" label={t('cluster.compact')} checked={isCompact} onChange={(e) => setCompact(e.currentTarget.checked ? '1' : '0')} />
          <SegmentedControl size="xs" value={shown} onChange={setView} readOnly={filter !== ''} data={[{ value: 'tree', label: t('cluster.asTree') }, { value: 'list', label: t('cluster.asList') }]} />
        </Group>
      </Group>
      {shown === 'list' ? (
        <MemberList members={members} filter={filter} selected={selected} onOpen={open} onToggle={toggle} />
      ) : (
        <Suspense fallback={<div style={{ height: 400 }} />}>
          <Diagram key={cluster.clusterId} clusterId={cluster.clusterId} members={members} tags={tags} isCompact={isCompact} chosen={chosen} selected={selected} mayDrag={mayNot === null} onOpen={open} onToggle={toggle} onDrop={drop} />
          <Legend members={members} />
          <Text size="xs" c="dimmed" className="wide-only">{t('cluster.dragHint')} {t('group.hint')}</Text>
        </Suspense>
      )}
      {chosen && <InstanceDrawer cluster={cluster} address={chosen} instance={instance} onClose={() => choose('')} onMove={(i) => setMove({ group: [i], target: null })} />}
      {group.length > 0 && <SelectionBar count={group.length} onMove={() => setMove({ group, target: null })} onClear={() => setSelected(new Set())} />}
      {move && <Moves clusterId={cluster.clusterId} members={members} move={move} onTarget={(target) => setMove({ ...move, target })} onClose={closeMove} />}
      {showsRestart && <RollingRestartDialog clusterId={cluster.clusterId} onClose={() => setShowsRestart(false)} />}
      {showsDesired && <DesiredDialog clusterId={cluster.clusterId} onClose={() => setShowsDesired(false)} />}
      {showsRebuilds && <RebuildDialog clusterId={cluster.clusterId} onClose={() => setShowsRebuilds(false)} />}
      {settings && <ClusterSettings detail={detail} onClose={() => setSettings(false)} />}
    </Stack>
  );
}
