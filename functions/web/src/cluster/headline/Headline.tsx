import './headline.css';
import { Button } from '@mantine/core';
import { Link } from 'wouter';
import { useFailoverCountdown } from '../../api/queries';
import type { ClusterDetail } from '../../api/types';
import { reasonText } from '../../clusters/reason';
import { HealthBadge } from '../../common/HealthBadge';
import { Name } from '../../common/Name';
import { useI18n } from '../../i18n/I18n';
import type { Running } from '../running';
import { DrillBadge } from './DrillBadge';
import { FailoverCountdown } from './FailoverCountdown';
import { HeadlineLinks } from './HeadlineLinks';
import { HoldCountdown } from './HoldCountdown';
import { primaryActionOf } from './primaryAction';
import { Remedy } from './Remedy';
import { ResumeButton } from './ResumeButton';
import { nextText, situationOf } from './situation';

/** The service's verdict and its first reason, what happens next, and the page's primary action. */
export function Headline({ detail, running }: { detail: ClusterDetail; running: Running[] }) {
  const i18n = useI18n();
  const { t } = i18n;
  const { cluster } = detail;
  const situation = situationOf(detail);
  const { answer, cause, hold } = situation;
  const action = primaryActionOf(cluster, situation, running);
  const failoverAt = useFailoverCountdown(detail);
  const [first] = running;
  const leadsWithOperation = first && (cluster.isRecovering || cluster.health.state === 'healthy');
  const what = leadsWithOperation ? first.headline ?? t('running.headline', { title: first.title }) : reasonText(cluster, i18n);
  const next = first?.progress || nextText(detail, situation, i18n);
  const isRunbookPrimary = action !== 'remedy' && action.label === 'runbook.title';
  return (
    <section className="headline" data-state={cluster.health.state} data-answer={answer?.state} data-hold={hold?.cause} aria-label={t('headline.title')}>
      <div className="headline-what" aria-live="polite"><HealthBadge state={cluster.health.state} size="lg" mr={8} /><DrillBadge cluster={cluster} /><Name text={what} /></div>
      <div className="headline-next">
        {failoverAt === null ? <span aria-live="polite"><Name text={next} /></span> : <FailoverCountdown at={failoverAt} />}
        {answer && hold?.until && <> <HoldCountdown until={hold.until} /></>}
      </div>
      <div className="headline-act">
        {action !== 'remedy' && <Button component={Link} variant="filled" color={action.color} href={action.href}>{t(action.label)}</Button>}
        {cluster.pause && <ResumeButton clusterId={cluster.clusterId} />}
        {hold && <Remedy key={hold.cause} cluster={cluster} hold={hold} instance={answer?.instance ?? cluster.primary} isPrimaryAction={action === 'remedy'} />}
      </div>
      <HeadlineLinks detail={detail} runbookCause={isRunbookPrimary ? undefined : cause} />
    </section>
  );
}
