import { keyText } from '../../api/key';
import { paths } from '../../api/paths';
import { useJobs } from '../../api/queries';
import type { ClusterDetail, JobView } from '../../api/types';
import { ActionButton } from '../../common/ActionButton';
import { ErrorNotice } from '../../common/ErrorNotice';
import { useChange } from '../../common/useChange';
import { useI18n, useT } from '../../i18n/I18n';
import { Entry } from '../sections/Entry';
import { Section } from '../sections/Section';

const colors: Record<JobView['state'], string> = { scheduled: 'gray', running: 'blue', succeeded: 'green', failed: 'red', canceled: 'gray' };
const endedShown = 3;
const isOpen = ({ state }: JobView) => state === 'scheduled' || state === 'running';

/** The open jobs of a cluster, and the reports of the latest ones. It is left out if there are none. */
export function JobsSection({ detail: { cluster } }: { detail: ClusterDetail }) {
  const t = useT();
  const jobs = useJobs(cluster.clusterId).data ?? [];
  const shown = [...jobs.filter(isOpen).reverse(), ...jobs.filter((job) => !isOpen(job)).slice(0, endedShown)];
  if (shown.length === 0) return null;
  return <Section title={t('jobs.title')}><ul>{shown.map((job) => <Job key={job.uid} job={job} />)}</ul></Section>;
}

function Job({ job }: { job: JobView }) {
  const { t, say, clock } = useI18n();
  const cancel = useChange();
  const target = job.to ? `${t('jobs.to')}: ${keyText(job.to)}` : '';
  const path = paths.cluster(job.clusterId, `/jobs/${job.uid}/cancel`);
  return (
    <Entry name={t(`jobs.kind.${job.kind}`)} state={t(`jobs.state.${job.state}`)} color={colors[job.state]} lines={[`${clock(job.at)} · ${job.actor}`, target, say(job.message)]}>
      <ErrorNotice error={cancel.error} />
      {job.state === 'scheduled' && <ActionButton role="operator" variant="default" mt={4} onClick={() => cancel.mutate({ path, body: {} })}>{t('cancel')}</ActionButton>}
    </Entry>
  );
}
