import { keyText } from '../api/key';
import type { InstanceView } from '../api/types';
import { clockText, duration } from '../common/time';
import type { Translate } from '../i18n/I18n';
import type { Say } from '../i18n/service/sentences';
import { inTermsOf } from '../i18n/terms';

export type Health = 'ok' | 'warning' | 'error' | 'muted';

// As in the service's verdict, the downtime that a recovery sets excuses nothing.
const plannedDowntime = ({ downtime }: InstanceView) => (downtime?.reason === 'lost-in-recovery' ? null : downtime);

/** The color of an instance. A planned downtime mutes it, because its problems are expected. */
export function healthOf(i: InstanceView): Health {
  if (plannedDowntime(i)) return 'muted';
  if (!i.freshness.isLastCheckValid) return 'error';
  const replication = i.snapshot.replication;
  if (replication && !replication.isRunning && i.role !== 'primary') return 'error';
  if (i.problems.length > 0 || i.isDemoted || i.errantGtidSet) return 'warning';
  return 'ok';
}

export const roleText = (i: InstanceView, t: Translate): string => t(i.isDemoted && i.role !== 'primary' ? 'role.former' : `role.${i.role}`);

/** The lag of a reachable replica; null for any other instance. */
export function lagText({ snapshot: { lagSeconds }, role, freshness }: InstanceView): string | null {
  if (lagSeconds === null || role === 'primary' || !freshness.isLastCheckValid) return null;
  return lagSeconds < 10 ? `${lagSeconds} s` : duration(lagSeconds * 1000);
}

export interface Mark {
  /** A word or two. */
  label: string;
  /** The same in full. */
  text: string;
  color?: string;
}

const mark = (label: string, text = label, color?: string): Mark => ({ label, text, color });

/** What there is to know about an instance, problems first. */
export function marksOf(i: InstanceView, t: Translate, say: Say = (text) => text): Mark[] {
  if (i.freshness.isLastCheckValid) return [...problemsOf(i, t), ...decisionsOf(i, t), ...settingsOf(i, t)];
  // What an unreachable server last reported may no longer hold.
  const unreachable = mark(t('mark.unreachable'), `${t('mark.unreachable')}: ${say(i.lastCheckError)}`, 'red');
  return [unreachable, ...decisionsOf(i, t)];
}

function problemsOf({ snapshot: { replication, condition }, role }: InstanceView, t: Translate): Mark[] {
  const marks: Mark[] = [];
  if (replication && !replication.isRunning && role !== 'primary') {
    marks.push(mark(t('mark.notReplicating'), `${t('mark.notReplicating')} ${replication.receiverError} ${replication.applierError}`.trim(), 'red'));
  }
  if (condition && condition.state !== 'normal') {
    const color = condition.state === 'needsRepair' ? 'red' : condition.state === 'changing' ? 'gray' : 'orange';
    marks.push(mark(t(`label.state.${condition.state}`), condition.words || t('unknown'), color));
  }
  return marks;
}

function decisionsOf(i: InstanceView, translate: Translate): Mark[] {
  const t = inTermsOf(i.key, translate);
  const marks: Mark[] = [];
  const downtime = plannedDowntime(i);
  if (i.errantGtidSet) marks.push(mark(t('problem.errant_gtid'), t('mark.errant', { set: i.errantGtidSet }), 'red'));
  if (i.isDemoted) marks.push(mark(t('label.demoted'), t('mark.demoted'), 'orange'));
  if (downtime) marks.push(mark(t('problems.downtimed'), t('mark.downtime', { until: clockText(downtime.endsAt), owner: downtime.owner, reason: downtime.reason }), 'gray'));
  if (i.maintenance) marks.push(mark(t('label.maintenance'), t('mark.maintenance', { owner: i.maintenance.owner, reason: i.maintenance.reason }), 'gray'));
  if (i.site) marks.push(mark(t('sites.atSite', { site: i.site }), t(i.isAtStandbySite ? 'sites.atStandbySite' : 'sites.atSite', { site: i.site }), i.isAtStandbySite ? 'gray' : undefined));
  if (i.zone && i.zone !== i.snapshot.dataCenter) marks.push(mark(t('sites.inZone', { zone: i.zone })));
  if (i.promotionRule !== 'neutral') marks.push(mark(t('mark.rule', { rule: t(`rule.${i.promotionRule}`) })));
  return marks;
}

function settingsOf({ snapshot, role }: InstanceView, t: Translate): Mark[] {
  const { condition, semiSync, replication } = snapshot;
  const isPrimary = role === 'primary' || role === 'coPrimary';
  const marks = [snapshot.isReadOnly ? mark(t('mark.readOnly')) : mark(t('mark.writable'), undefined, isPrimary ? 'blue' : 'orange')];
  const acknowledgers = { n: semiSync.connectedReplicas };
  if (condition?.managedBy) marks.push(mark(t('label.managed'), t('mark.managedBy', { manager: condition.managedBy }), 'gray'));
  if (condition?.isCascade) marks.push(mark(t('label.cascade'), t('mark.cascade')));
  if (semiSync.sourceActive) marks.push(mark(t('label.acknowledgers', acknowledgers), t('mark.semiSyncSource', acknowledgers)));
  if (semiSync.replicaActive) marks.push(mark(t('label.acknowledges'), t('mark.semiSyncReplica')));
  if (replication?.hasFilters) marks.push(mark(t('label.filters'), t('mark.filters'), 'orange'));
  if (replication && replication.delaySeconds > 0) marks.push(mark(t('mark.delay', { time: duration(replication.delaySeconds * 1000) })));
  if (!snapshot.logReplicaUpdates && role !== 'primary') marks.push(mark(t('label.noLogUpdates'), t('mark.noLogUpdates')));
  return marks;
}

/** All of it in one sentence, for screen readers. */
export function describe(i: InstanceView, t: Translate): string {
  const lag = lagText(i);
  return [keyText(i.key), roleText(i, t), i.snapshot.version, i.snapshot.dataCenter, lag && t('mark.lag', { time: lag }), ...marksOf(i, t).map((m) => m.text)].filter(Boolean).join(', ');
}
