import { keyText } from '../../api/key';
import { useSites } from '../../api/queries';
import type { ClusterDetail, ServerPlacement, SiteStatus } from '../../api/types';
import { useI18n, useT, type Translate } from '../../i18n/I18n';
import { Entry } from '../sections/Entry';
import { Section } from '../sections/Section';

/** The sites of a cluster with their servers. It is left out until a server has been placed. */
export function SitesSection({ detail: { cluster } }: { detail: ClusterDetail }) {
  const t = useT();
  const sites = useSites(cluster.clusterId).data?.sites ?? [];
  if (sites.length < 2 && !sites.some((site) => site.servers.some((server) => rulesOf(server, t).length > 0))) return null;
  return <Section title={t('sites.title')}><ul>{sites.map((site) => <Site key={site.name} site={site} />)}</ul></Section>;
}

function Site({ site }: { site: SiteStatus }) {
  const { t, say } = useI18n();
  const servers = site.servers.map((server) => [keyText(server.key), ...rulesOf(server, t)].join(' · '));
  if (site.isActive) return <Entry name={site.name} state={t('sites.active')} color="blue" lines={servers} />;
  if (site.unreplicated === null || site.leader === null) return <Entry name={site.name} state={t('sites.standby')} color="orange" lines={[t('sites.unknown'), ...servers]} />;
  const loss = site.unreplicated ? t('sites.loses', { amount: say(site.unreplicated) }) : t('sites.current');
  return <Entry name={site.name} state={t('sites.standby')} color="gray" lines={[t('sites.leader', { name: keyText(site.leader) }), loss, ...servers]} />;
}

function rulesOf({ zone, priority, neverPromote, neverAcknowledge }: ServerPlacement, t: Translate): string[] {
  return [
    zone && t('sites.inZone', { zone }),
    priority === 0 ? '' : t('sites.hasPriority', { n: priority }),
    neverPromote ? t('placement.neverPromote') : '',
    neverAcknowledge ? t('placement.neverAcknowledge') : '',
  ].filter(Boolean);
}
