import { keyText } from '../api/key';
import type { InstanceKey, InstanceView } from '../api/types';
import { productNames } from '../common/engineNames';
import { known } from '../common/known';
import { clockText, duration, timeSpan } from '../common/time';
import type { Translate } from '../i18n/I18n';
import type { Say } from '../i18n/service/sentences';
import { inTermsOf, usesWal } from '../i18n/terms';

export type Fact = [name: string, value: string];

export interface FactGroup {
  title: string;
  facts: Fact[];
}

/** A WAL position as `pg_lsn` shows it. */
const lsn = (position: number): string => `${Math.floor(position / 2 ** 32).toString(16)}/${(position % 2 ** 32).toString(16)}`.toUpperCase();

/** Everything that is known of an instance, by what it is about; what it has nothing of is left out. */
export function groupsOf(i: InstanceView, translate: Translate, say: Say): FactGroup[] {
  const t = inTermsOf(i.key, translate);
  const isWal = usesWal(i.key);
  const s = i.snapshot;
  const r = s.replication;
  const yes = (value: boolean) => t(value ? 'yes' : 'no');
  const seconds = (value: number | null) => (value === null ? t('unknown') : `${value} s`);
  const position = (p: { file: string; position: number }) => (!p.file ? '' : isWal ? lsn(p.position) : `${p.file}:${p.position}`);
  const mysqlOnly = (value: string) => (isWal ? '' : value);
  const all: FactGroup[] = [
    {
      title: t('instance.server'),
      facts: [
        [t('field.address'), keyText(i.key)], [t('field.alias'), s.instanceAlias], [t('field.reportedHost'), s.reportedHost], [t('field.flavor'), `${productNames[s.flavor] ?? s.flavor}${s.versionComment && ` (${s.versionComment})`}`],
        [t('field.version'), s.version], [t('field.serverId'), isWal ? s.serverId : s.serverId.startsWith('unknown/') ? `${s.serverNumber}` : `${s.serverId} (${s.serverNumber})`], [t('field.uptime'), duration(s.uptimeSeconds * 1000 + Math.max(0, Date.parse(i.freshness.seenAt) - Date.parse(s.seenAt)))],
        [t('field.readOnly'), s.isSuperReadOnly && !isWal ? 'super_read_only' : yes(s.isReadOnly)], [t('field.binlog'), s.logBin ? `${s.binlogFormat} ${s.binlogRowImage} ${position(s.binlogPosition)}`.trim() : t('none')],
        [t('field.logUpdates'), mysqlOnly(yes(s.logReplicaUpdates))], [t('field.seen'), clockText(i.freshness.seenAt)], [t('field.probe'), duration(timeSpan(s.probeDuration))],
        [t('field.lastError'), say(i.lastCheckError)], [t('field.problems'), i.problems.map((p) => known('problem', p, t)).join(', ')], [t('field.replicas'), (s.replicas as InstanceKey[]).map(keyText).join('\n')],
      ],
    },
    { title: t('instance.condition'), facts: s.condition ? [[t('field.role'), s.condition.role], [t('field.condition'), s.condition.words], [t('field.managedBy'), s.condition.managedBy]] : [] },
    {
      title: t('instance.replication'),
      facts: r ? [
        [t('field.source'), keyText(r.source)], [t('field.receiver'), r.receiver], [t('field.applier'), r.applier], [t('field.lag'), seconds(s.lagSeconds)],
        [t('field.delay'), r.delaySeconds > 0 ? seconds(r.delaySeconds) : ''], [t('field.usesGtid'), mysqlOnly(r.usesMariaDbGtid ? r.usingGtid : yes(r.usesGtid))], [t('field.tls'), yes(r.usesTls)],
        [t('field.user'), r.user], [t('field.read'), position(r.read)], [t('field.executed'), position(r.executed)],
        [t('field.receiverError'), r.receiverError], [t('field.applierError'), r.applierError],
      ] : [],
    },
    { title: t('instance.channels'), facts: (s.otherChannels as NonNullable<typeof r>[]).map((c) => [c.channel, `${keyText(c.source)} ${c.receiver}/${c.applier} ${c.receiverError}${c.applierError}`] as Fact) },
    { title: t('instance.gtid'), facts: [[t('field.executedGtid'), s.executedGtidSet], [t('field.purgedGtid'), s.purgedGtidSet], [t('field.errant'), i.errantGtidSet ?? t('unknown')]] },
    {
      title: t('instance.semiSync'),
      facts: s.semiSync.isAvailable ? [[t('field.semiSource'), s.semiSync.sourceActive ? t('mark.semiSyncSource', { n: s.semiSync.connectedReplicas }) : yes(s.semiSync.sourceEnabled)], [t('field.semiReplica'), yes(s.semiSync.replicaActive)]] : [],
    },
    { title: t('instance.place'), facts: [[t('field.dataCenter'), s.dataCenter], [t('field.region'), s.region], [t('field.environment'), s.environment]] },
    {
      title: t('instance.decisions'),
      facts: [
        [t('field.promotion'), t(`rule.${i.promotionRule}`)],
        [t('field.downtime'), i.downtime ? t('mark.downtime', { until: clockText(i.downtime.endsAt), owner: i.downtime.owner, reason: i.downtime.reason }) : ''],
        [t('field.maintenance'), i.maintenance ? t('mark.maintenance', { owner: i.maintenance.owner, reason: i.maintenance.reason }) : ''],
      ],
    },
  ];
  return all.map((g) => ({ ...g, facts: g.facts.filter(([, value]) => value.trim() !== '') })).filter((g) => g.facts.length > 0);
}
