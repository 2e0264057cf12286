import { Text, Tooltip } from '@mantine/core';
import type { CSSProperties } from 'react';
import { Link } from 'wouter';
import { keyText } from '../api/key';
import type { ClusterSummary } from '../api/types';
import { protectionWord } from '../cluster/protectionWord';
import { HealthBadge } from '../common/HealthBadge';
import { Name } from '../common/Name';
import { engineNames } from '../common/engineNames';
import { duration } from '../common/time';
import { useI18n } from '../i18n/I18n';
import { inTermsOf } from '../i18n/terms';
import { answerText, outlookText, successorOf } from './outlook';
import { reasonText } from './reason';

export function ClusterRow({ cluster, index, style }: { cluster: ClusterSummary; index: number; style: CSSProperties }) {
  const i18n = useI18n();
  const t = inTermsOf(cluster.primary, i18n.t);
  const { state } = cluster.health;
  const said = state === 'healthy' ? '' : reasonText(cluster, i18n);
  const answer = cluster.answers[0];
  const candidate = successorOf(cluster);
  const next = answer && !cluster.isStale ? answerText(answer, i18n) : candidate ? t('outlook.promoted', { candidate }) : outlookText(cluster, i18n);
  return (
    <div role="row" aria-rowindex={index + 2} className="cluster-row" data-state={state} style={style}>
      <div role="cell">
        <HealthBadge state={state} fullWidth />
      </div>
      <div role="cell" className="cluster-name">
        <Link className="link" href={`/clusters/${encodeURIComponent(cluster.clusterId)}`}>
          <Name text={cluster.alias} short />
        </Link>
        {said && (
          <Text size="xs" c={state === 'down' ? 'red' : 'dimmed'} title={said} className="short untrusted">
            {said}
          </Text>
        )}
      </div>
      <div role="cell" className="mono wide-only">
        {cluster.primary ? <Name text={keyText(cluster.primary)} short /> : '–'}
        {cluster.primary && <Text size="xs" c="dimmed">{engineNames[cluster.primary.engine]}</Text>}
      </div>
      <div role="cell" className="wide-only tabular">
        {cluster.instances}
        {cluster.instancesWithProblems > 0 && (
          <Text size="xs" c="orange">
            {t('clusters.problems', { n: cluster.instancesWithProblems })}
          </Text>
        )}
      </div>
      <div role="cell" className="wide-only tabular">{cluster.lagSeconds === null ? '–' : cluster.lagSeconds < 10 ? `${cluster.lagSeconds} s` : duration(cluster.lagSeconds * 1000)}</div>
      <div role="cell" className="wide-only">
        <Tooltip label={t(`durability.${cluster.durability}.help`)} multiline maw={300}>
          <span>{t(`durability.${cluster.durability}`)}</span>
        </Tooltip>
        <Text size="xs" c="dimmed">{t(protectionWord(cluster.protection))}</Text>
      </div>
      <div role="cell" className="wide-only">
        <Text size="sm" lineClamp={2} c={answer ? (answer.hold || answer.reason ? 'red' : 'blue') : candidate ? undefined : 'yellow'} title={next} className="untrusted">{next}</Text>
      </div>
    </div>
  );
}
