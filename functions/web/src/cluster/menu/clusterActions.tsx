import type { ReactNode } from 'react';
import { paths, query } from '../../api/paths';
import type { AccessRole, ClusterDetail } from '../../api/types';
import type { MessageName } from '../../i18n/en';
import { switchoverPage } from '../../plan/links';
import { ProtectDialog } from '../../setup/ProtectDialog';
import { CheckDialog } from '../CheckDialog';
import { ClusterSettings } from '../ClusterSettings';
import { DesiredDialog } from '../DesiredDialog';
import { DetailsDialog } from '../headline/DetailsDialog';
import { DrillDialog } from '../jobs/DrillDialog';
import { ScheduleDialog } from '../jobs/ScheduleDialog';
import { RebuildDialog } from '../RebuildDialog';
import { RollingRestartDialog } from '../RollingRestartDialog';
import { PlacementDialog } from '../sites/PlacementDialog';
import { SiteDialog, standbySitesOf } from '../sites/SiteDialog';

const hasStandbySite = (detail: ClusterDetail) => standbySitesOf(detail).length > 0;

export const actionGroups = ['operate', 'inspect', 'configure'] as const;

/** An entry of the Actions menu. It opens a page or a dialog, and changes nothing itself. */
export interface ClusterAction {
  /** `?action=NAME` opens its dialog. */
  name: string;
  label: MessageName;
  group: (typeof actionGroups)[number];
  /** The role that opening it needs; none if every viewer may. */
  role?: AccessRole;
  isOffered?: (detail: ClusterDetail) => boolean;
  page?: (clusterId: string) => string;
  dialog?: (detail: ClusterDetail, onClose: () => void) => ReactNode;
}

export const clusterActions: ClusterAction[] = [
  { name: 'switchover', label: 'menu.switchover', group: 'operate', page: switchoverPage },
  { name: 'rolling-restart', label: 'menu.rollingRestart', group: 'operate', role: 'operator', dialog: ({ cluster }, onClose) => <RollingRestartDialog clusterId={cluster.clusterId} onClose={onClose} /> },
  { name: 'rebuild', label: 'menu.rebuild', group: 'operate', dialog: ({ cluster }, onClose) => <RebuildDialog cluster={cluster} onClose={onClose} /> },
  { name: 'drill', label: 'menu.drill', group: 'operate', role: 'operator', dialog: ({ cluster }, onClose) => <DrillDialog cluster={cluster} onClose={onClose} /> },
  { name: 'schedule', label: 'menu.schedule', group: 'operate', role: 'operator', dialog: (detail, onClose) => <ScheduleDialog detail={detail} onClose={onClose} /> },
  { name: 'switch-site', label: 'menu.switchSite', group: 'operate', role: 'operator', isOffered: hasStandbySite, dialog: (detail, onClose) => <SiteDialog detail={detail} verb="switch" onClose={onClose} /> },
  { name: 'promote-site', label: 'menu.promoteSite', group: 'operate', role: 'operator', isOffered: hasStandbySite, dialog: (detail, onClose) => <SiteDialog detail={detail} verb="promote" onClose={onClose} /> },
  { name: 'details', label: 'headline.title', group: 'inspect', dialog: (detail, onClose) => <DetailsDialog detail={detail} onClose={onClose} /> },
  { name: 'check', label: 'check.open', group: 'inspect', dialog: ({ cluster }, onClose) => <CheckDialog clusterId={cluster.clusterId} onClose={onClose} /> },
  { name: 'plan', label: 'menu.plan', group: 'inspect', page: (id) => paths.cluster(id, '/plan') },
  { name: 'recoveries', label: 'cluster.recoveries', group: 'inspect', page: (id) => `/recoveries${query({ cluster: id })}` },
  { name: 'history', label: 'search.past', group: 'inspect', page: (id) => paths.cluster(id, '/history') },
  { name: 'protect', label: 'menu.protect', group: 'configure', role: 'admin', isOffered: ({ cluster }) => !cluster.protection.isProtected, dialog: (detail, onClose) => <ProtectDialog detail={detail} onClose={onClose} /> },
  { name: 'desired', label: 'menu.desired', group: 'configure', dialog: ({ cluster }, onClose) => <DesiredDialog clusterId={cluster.clusterId} onClose={onClose} /> },
  { name: 'placement', label: 'menu.placement', group: 'configure', dialog: ({ cluster }, onClose) => <PlacementDialog clusterId={cluster.clusterId} onClose={onClose} /> },
  { name: 'settings', label: 'menu.settings', group: 'configure', role: 'operator', dialog: (detail, onClose) => <ClusterSettings detail={detail} onClose={onClose} /> },
];
