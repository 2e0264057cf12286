import './cluster.css';
import { Badge, Group, Stack, Title } from '@mantine/core';
import type { ClusterDetail } from '../api/types';
import { Name } from '../common/Name';
import { useT } from '../i18n/I18n';
import { inTermsOf } from '../i18n/terms';
import { ShownSetup } from '../setup/ShownSetup';
import { Headline } from './headline/Headline';
import { JobsSection } from './jobs/JobsSection';
import { ActionsMenu } from './menu/ActionsMenu';
import { ProtectionButton } from './ProtectionButton';
import { AgentsSection } from './sections/AgentsSection';
import { OperationsSection } from './sections/OperationsSection';
import { RoutersSection } from './sections/RoutersSection';
import { Servers } from './Servers';
import { SitesSection } from './sites/SitesSection';
import { useRunning } from './useRunning';

/** The layout of a cluster's page. Each section fetches what else it needs. */
export function ClusterView({ detail }: { detail: ClusterDetail }) {
  const t = inTermsOf(detail.cluster.primary, useT());
  const running = useRunning(detail);
  const { alias, durability } = detail.cluster;
  return (
    <Stack gap="sm">
      <div className="cluster-title">
        <Title order={1} size="h2" miw={0}><Name short text={alias} /></Title>
        <Group gap="xs" className="cluster-badges">
          <ProtectionButton detail={detail} />
          <Badge variant="default" size="lg" fw={400} tt="none" title={t(`durability.${durability}.help`)}>{t(`durability.${durability}`)}</Badge>
        </Group>
        <ActionsMenu detail={detail} />
      </div>
      <Headline detail={detail} running={running} />
      <ShownSetup />
      <div className="cluster-body">
        <OperationsSection running={running} />
        <Servers detail={detail} />
        <div className="cluster-sections">
          <JobsSection detail={detail} />
          <SitesSection detail={detail} />
          <RoutersSection detail={detail} />
          <AgentsSection detail={detail} />
        </div>
      </div>
    </Stack>
  );
}
