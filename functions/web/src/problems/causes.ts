import { keyText } from '../api/key';
import type { Finding } from '../api/types';
import { findingText } from '../common/finding';
import type { Translate } from '../i18n/I18n';

export interface Cause {
  finding: Finding;
  /** It, and those that say the same of other instances of its cluster. */
  same: Finding[];
  /** Replicas whose finding only follows from it. */
  cutOff: number;
  /** It is about a primary that was replaced and is down. */
  isFormer: boolean;
}

export const isWarning = (finding: Finding): boolean => finding.code !== 'noProblem' || finding.warnings.length > 0;

/** Whether a finding is listed first. It has no part in the state of a cluster. */
export function isUrgent(finding: Finding): boolean {
  if (finding.code === 'noProblem' || finding.isSkippable || finding.isDowntimed) return false;
  return finding.action.startsWith('recover') || finding.action === 'makeWritable' || /^(dead|unreachable|locked|noWriteable|outdated|all)/.test(finding.code);
}

const consequences: Finding['code'][] = ['firstTierReplicaFailingToConnectToPrimary', 'binlogServerFailingToConnectToPrimary'];
const isTop = (f: Finding) => f.isPrimary || f.isCoPrimary;
const weight = ({ finding: f, isFormer }: Cause) => isFormer ? 1.5 : (isUrgent(f) ? 4 : 0) + (f.code === 'noProblem' ? 0 : 2) + (isTop(f) ? 1 : 0);

/** One entry for each cause, the worst first. */
export function causesOf(findings: Finding[]): Cause[] {
  const causes = new Map<string, Cause>();
  for (const finding of findings.filter(isWarning)) {
    const isFormer = finding.code === 'formerPrimaryDown';
    const id = [isFormer, finding.clusterId, finding.code, isUrgent(finding), finding.isDowntimed, finding.warnings].join();
    if (!causes.has(id)) causes.set(id, { finding, same: [], cutOff: 0, isFormer });
    causes.get(id)!.same.push(finding);
  }
  const lost = new Map([...causes.values()].filter((c) => !c.isFormer && isTop(c.finding) && !c.finding.isLastCheckValid).map((c) => [c.finding.clusterId, c]));
  for (const [id, { finding, same }] of causes) {
    const root = lost.get(finding.clusterId);
    if (!root || root.finding === finding || !consequences.includes(finding.code)) continue;
    root.cutOff += same.length;
    causes.delete(id);
  }
  return [...causes.values()].sort((a, b) => weight(b) - weight(a));
}

const causeName = (cause: Cause, t: Translate): string => (cause.isFormer ? t('headline.formerDown') : findingText(cause.finding, t));

export function causeText(cause: Cause, t: Translate): string {
  const { finding, same, cutOff } = cause;
  const what = t('action.title', { action: causeName(cause, t), instance: same.length === 1 ? keyText(finding.instance) : t('headline.instances', { n: same.length }) });
  // An intermediate that is cut off may have a finding of its own instead.
  return cutOff > 0 ? `${what} · ${t('problems.replicas', { n: Math.max(cutOff, finding.counts.failingToConnect) })}` : what;
}

export const runbookOf = (f: Finding): string => `/runbook#${f.code === 'noProblem' ? 'weaknesses' : f.code.toLowerCase()}`;

export const planOf = (f: Finding): string => `/clusters/${encodeURIComponent(f.clusterId)}/plan?failed=${encodeURIComponent(keyText(f.instance))}`;
