import './headline.css';
import { Badge, Button, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { Link } from 'wouter';
import { keyText, sameKey } from '../api/key';
import type { ClusterDetail, Finding } from '../api/types';
import { answerText, outlookText } from '../clusters/outlook';
import { blockerOf, isBroken, stateColor, stateOf } from '../clusters/state';
import { Dialog } from '../common/Dialog';
import { Name } from '../common/Name';
import { StatusBadge } from '../common/StatusBadge';
import { useI18n } from '../i18n/I18n';
import { CauseAlert } from '../problems/CauseAlert';
import { causesOf, causeText, planOf, runbookOf } from '../problems/causes';
import { LossBadge } from '../recovery/LossBadge';
import { recoveryTitle } from '../recovery/summary';
import { CheckDialog } from './CheckDialog';
import { Countdown } from './Countdown';
import { Remedy } from './Remedy';
import { Verdict } from './Verdict';

/** The first thing that is read at night: how the cluster is, what happens next or why nothing does, and the button that helps. */
export function Headline({ detail: { cluster, state: { activeRecovery: active, lastRecovery: last, block } } }: { detail: ClusterDetail }) {
  const i18n = useI18n();
  const { t, say, clock } = i18n;
  const [isOpen, setOpen] = useState(false);
  const [isChecking, setChecking] = useState(false);
  const state = stateOf(cluster);
  const causes = causesOf(cluster.findings);
  const [worst] = causes;
  const answerOf = (f: Finding) => cluster.answers.find((a) => a.code === f.code && sameKey(a.instance, f.instance));
  const answer = worst && answerOf(worst.finding);
  const needsPerson = worst && !answer && !worst.isFormer && isBroken(worst.finding);
  // "Starting" would be all that is said of a recovery that fails again and again.
  const failure = answer && last?.status === 'failed' && !last.acknowledgement && sameKey(last.failed, answer.instance) ? last.errors[0] : undefined;
  const hold = active || cluster.isStale || needsPerson ? null : answer ? answer.hold : blockerOf(cluster) ? null : cluster.failoverHold;

  function what(): string {
    if (active) return recoveryTitle(active, t);
    if (cluster.isStale) return cluster.probedAt ? t('cluster.stale', { time: clock(cluster.probedAt) }) : t('cluster.neverProbed');
    if (worst) return causeText(worst, t);
    if (cluster.instancesWithProblems > 0) return t('headline.problems', { n: cluster.instancesWithProblems });
    // The next line already says why a failover would not start.
    const reason = cluster.health.reasons.find(({ code }) => !code.startsWith('failover-'));
    return reason ? say(reason.description) : t('headline.healthy', { n: cluster.instances });
  }

  function next(): string {
    if (active) return t('answer.runs');
    if (cluster.isStale) return t('headline.stale');
    if (failure && (!hold || hold.cause === 'unacknowledged')) return t('answer.heldBack', { reason: say(failure) });
    if (answer) return answerText(answer, i18n);
    if (needsPerson && block) return t('answer.heldBack', { reason: say(block.reason) });
    if (needsPerson) return t(worst.finding.code.startsWith('unreachablePrimary') ? 'answer.undecided' : 'answer.none');
    return outlookText(cluster, i18n);
  }

  function button() {
    if (active) return <Button component={Link} href={`/recoveries/${encodeURIComponent(active.uid)}`}>{t('cluster.watch')}</Button>;
    if (answer) return <Button component={Link} color="red" href={planOf(worst.finding)}>{t('answer.recover')}</Button>;
    if (cluster.isStale) return <Button component={Link} href="/status">{t('nav.status')}</Button>;
    if (needsPerson) return <Button component={Link} href={runbookOf(worst.finding)}>{t('runbook.title')}</Button>;
    return !hold && <Button component={Link} variant="default" href={`/clusters/${encodeURIComponent(cluster.clusterId)}/plan`}>{t('headline.plan')}</Button>;
  }

  return (
    <section className="headline" data-state={state} data-answer={answer?.state} data-hold={hold?.cause} aria-label={t('headline.title')}>
      <div className="headline-what" aria-live="polite"><Badge color={stateColor[state]} variant={state === 'healthy' ? 'light' : 'filled'} tt="none" mr={8}>{t(`state.${state}`)}</Badge><Name text={what()} /></div>
      <div className="headline-next"><span aria-live="polite"><Name text={next()} /></span> {answer && hold?.until && <Countdown until={hold.until} />}</div>
      <div className="headline-act">
        {button()}
        {hold && <Remedy key={hold.cause} cluster={cluster} hold={hold} instance={answer?.instance ?? cluster.primary} isSecond={!!answer} />}
      </div>
      <div className="headline-links">
        <button type="button" className="plain-link" onClick={() => setOpen(true)}>{causes.length > 1 ? t('headline.more', { n: causes.length - 1 }) : t('headline.details')}</button>
        <button type="button" className="plain-link" onClick={() => setChecking(true)}>{t('check.open')}</button>
        {worst && !needsPerson && <Link className="link" href={runbookOf(worst.finding)}>{t('runbook.title')}</Link>}
        {!active && last && !last.acknowledgement && (
          <div className="headline-last" data-last-recovery={last.uid}>
            <Link className="link short" href={`/recoveries/${encodeURIComponent(last.uid)}`}><bdi>{clock(last.startedAt)} · {recoveryTitle(last, t)}</bdi></Link>
            <div className="wide-only"><StatusBadge status={last.result} /> <LossBadge recovery={last} /></div>
          </div>
        )}
      </div>
      {isChecking && <CheckDialog clusterId={cluster.clusterId} onClose={() => setChecking(false)} />}
      {isOpen && (
        <Dialog size="xl" title={t('headline.title')} onClose={() => setOpen(false)}>
          <Stack gap="xs">
            {[...new Set([next(), outlookText(cluster, i18n)])].map((text) => <Text key={text}><Name text={text} /></Text>)}
            <Verdict health={cluster.health} />
            {causes.map((cause) => {
              const own = cause === worst ? undefined : answerOf(cause.finding);
              return <CauseAlert key={keyText(cause.finding.instance) + cause.finding.code} cause={cause} answer={own && answerText(own, i18n)} />;
            })}
          </Stack>
        </Dialog>
      )}
    </section>
  );
}
