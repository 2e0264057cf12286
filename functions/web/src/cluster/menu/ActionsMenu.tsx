import { Button, Menu, Text } from '@mantine/core';
import { useRef } from 'react';
import { Link } from 'wouter';
import type { ClusterDetail } from '../../api/types';
import { Chevron } from '../../common/Chevron';
import { useMay } from '../../common/useMay';
import { useQueryValue } from '../../common/useQueryValue';
import { useT } from '../../i18n/I18n';
import { actionGroups, clusterActions, type ClusterAction } from './clusterActions';

/** Everything that can be done with a cluster, and the dialog that the URL names. */
export function ActionsMenu({ detail }: { detail: ClusterDetail }) {
  const t = useT();
  const [shown, show] = useQueryValue('action');
  const button = useRef<HTMLButtonElement>(null);
  const offered = clusterActions.filter((action) => action.isOffered?.(detail) ?? true);
  const open = (name: string) => {
    // A dialog returns the focus to what had it, and the menu's items will be gone by then.
    button.current?.focus();
    show(name);
  };
  return (
    <>
      <Menu position="bottom-end" shadow="md" width={280} withInitialFocusPlaceholder={false}>
        <Menu.Target>
          <Button ref={button} variant="default" rightSection={<Chevron />}>{t('menu.title')}</Button>
        </Menu.Target>
        <Menu.Dropdown>
          {actionGroups.map((group) => (
            <div key={group} role="group" aria-label={t(`menu.group.${group}`)}>
              <Menu.Label aria-hidden>{t(`menu.group.${group}`)}</Menu.Label>
              {offered.filter((action) => action.group === group).map((action) => <Item key={action.name} action={action} clusterId={detail.cluster.clusterId} onOpen={open} />)}
            </div>
          ))}
        </Menu.Dropdown>
      </Menu>
      {offered.find((action) => action.name === shown)?.dialog?.(detail, () => show(''))}
    </>
  );
}

function Item({ action, clusterId, onOpen }: { action: ClusterAction; clusterId: string; onOpen: (name: string) => void }) {
  const t = useT();
  const denial = useMay(action.role ?? 'viewer');
  const label = t(action.label);
  if (action.role && denial) return <Menu.Item disabled>{label}<Text size="xs">{denial}</Text></Menu.Item>;
  if (action.page) return <Menu.Item component={Link} href={action.page(clusterId)}>{label}</Menu.Item>;
  return <Menu.Item onClick={() => onOpen(action.name)}>{label}</Menu.Item>;
}
