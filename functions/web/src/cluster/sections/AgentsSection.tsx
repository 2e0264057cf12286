import { Text } from '@mantine/core';
import { Link } from 'wouter';
import { keyText, sameKey } from '../../api/key';
import { useAgents } from '../../api/queries';
import type { AgentView, ClusterDetail, InstanceView } from '../../api/types';
import { Loaded } from '../../common/Loaded';
import { useI18n, useT } from '../../i18n/I18n';
import { Entry } from './Entry';
import { Section } from './Section';

const most = 6;

const nameOf = (agent: AgentView): string => (agent.instance ? keyText(agent.instance) : agent.id);

const urgency = (agent: AgentView): number => (agent.state === 'lost' ? 2 : Number(agent.warnings.length > 0));

export function AgentsSection({ detail: { cluster, members } }: { detail: ClusterDetail }) {
  const t = useT();
  const query = useAgents(cluster.clusterId);
  return (
    <Section title={t('agents.title')}>
      <Loaded query={query}>{(agents) => <Agents agents={agents} members={members} />}</Loaded>
    </Section>
  );
}

function Agents({ agents, members }: { agents: AgentView[]; members: InstanceView[] }) {
  const t = useT();
  if (agents.length === 0) return <Text size="sm" c="dimmed">{t('agents.noneHere')}</Text>;
  const shown = agents.toSorted((a, b) => urgency(b) - urgency(a) || nameOf(a).localeCompare(nameOf(b), undefined, { numeric: true })).slice(0, most);
  const without = members.filter((member) => !agents.some((agent) => sameKey(agent.instance, member.key))).length;
  return (
    <>
      <ul>{shown.map((agent) => <Agent key={agent.id} agent={agent} />)}</ul>
      {without > 0 && <Text size="sm" c="dimmed" mt={6}>{t('agents.without', { n: without })}</Text>}
      {agents.length > most && <Text size="sm" mt={6}><Link className="link" href="/status">{t('recoveries.more', { n: agents.length })}</Link></Text>}
    </>
  );
}

function Agent({ agent }: { agent: AgentView }) {
  const { t, say, clock } = useI18n();
  const isLost = agent.state === 'lost';
  const advice = isLost ? [t('agents.seenAt', { time: clock(agent.seenAt) }), t('agents.check')] : [];
  return <Entry name={nameOf(agent)} state={t(`agents.state.${agent.state}`)} color={isLost ? 'red' : 'green'} lines={[...advice, ...agent.warnings.map(say)]} />;
}
