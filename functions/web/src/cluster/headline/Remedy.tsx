import { Button } from '@mantine/core';
import { useState } from 'react';
import { paths } from '../../api/paths';
import type { ClusterSummary, HoldView, InstanceKey } from '../../api/types';
import { ActionButton } from '../../common/ActionButton';
import { Confirm } from '../../common/Confirm';
import { Dialog } from '../../common/Dialog';
import { EnableFailover } from '../../discover/EnableFailover';
import { useT } from '../../i18n/I18n';
import { CommentDialog } from '../../recovery/CommentDialog';

/** The button that ends what holds automatic recovery back. */
export function Remedy({ cluster, hold, instance, isPrimaryAction }: { cluster: ClusterSummary; hold: HoldView; instance: InstanceKey | null; isPrimaryAction: boolean }) {
  const t = useT();
  const [asks, setAsks] = useState(false);
  const close = () => setAsks(false);
  const look = { size: 'sm', px: 'sm', variant: isPrimaryAction ? 'filled' : 'default', onClick: () => setAsks(true) };
  switch (hold.cause) {
    case 'configuration': {
      const setting = /Recover\w+ClusterFilters/.exec(hold.advice)?.[0];
      // A cluster without an alias is named after its primary, and a filter by that name would end with the first failover.
      const alias = cluster.alias === cluster.name ? undefined : cluster.alias;
      return setting && <><Button {...look}>{t('headline.enable')}</Button>{asks && <Dialog size="lg" title={t('cluster.autoRecovery')} onClose={close}><EnableFailover setting={setting} alias={alias} /></Dialog>}</>;
    }
    case 'unacknowledged':
      return <><ActionButton role="operator" {...look}>{t('cluster.acknowledge')}</ActionButton>{asks && <CommentDialog path={paths.recovery(hold.recoveryUid, '/acknowledge')} onClose={close} />}</>;
    case 'disabledGlobally':
    case 'disabledForCluster': {
      const isGlobal = hold.cause === 'disabledGlobally';
      const change = { path: isGlobal ? '/settings' : paths.cluster(cluster.clusterId, '/settings'), body: { areRecoveriesDisabled: false } };
      const action = t('banner.switchOn');
      return <><ActionButton role={isGlobal ? 'admin' : 'operator'} {...look}>{action}</ActionButton>{asks && <Confirm action={action} text={t(isGlobal ? 'status.confirmOn' : 'headline.confirmOn')} change={change} onClose={close} />}</>;
    }
    case 'downtime':
    case 'maintenance': {
      // Without an end it is not this instance's own downtime, but that of its replicas.
      if (!instance || !hold.until) return null;
      const action = t(hold.cause === 'downtime' ? 'headline.endDowntime' : 'action.endMaintenance');
      return <><ActionButton role="operator" {...look}>{action}</ActionButton>{asks && <Confirm action={action} text={t('headline.confirmOn')} change={{ method: 'DELETE', path: paths.instance(instance, `/${hold.cause}`) }} onClose={close} />}</>;
    }
    case 'busy':
      return null;
  }
}
