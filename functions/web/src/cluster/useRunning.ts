import { useOperations, useRebuilds, useRecovery, useRollingRestart } from '../api/queries';
import type { ClusterDetail } from '../api/types';
import { useI18n } from '../i18n/I18n';
import { isClusterName } from '../setup/NameInput';
import { isActive, useSetup } from '../setup/queries';
import { ofOperation, ofRebuild, ofRecovery, ofRollingRestart, ofSetup, type Running } from './running';

/** What runs on a cluster, whoever started it. What is most urgent, or drives the others, comes first. */
export function useRunning({ cluster: { clusterId, alias, protection }, state: { activeRecovery } }: ClusterDetail): Running[] {
  const i18n = useI18n();
  const steps = useRecovery(activeRecovery?.uid ?? '').data?.steps ?? [];
  const setup = useSetup(isClusterName(alias) ? alias : '').data;
  const restart = useRollingRestart(clusterId).data;
  const rebuilds = useRebuilds(clusterId).data ?? [];
  const operations = useOperations(0, { cluster: clusterId }).data?.items ?? [];
  return [
    ...(activeRecovery ? [ofRecovery(activeRecovery, steps, !!protection.electionTerm, i18n)] : []),
    ...(setup && isActive(setup) ? [ofSetup(clusterId, setup, i18n)] : []),
    ...(restart?.state === 'running' ? [ofRollingRestart(restart, i18n)] : []),
    ...rebuilds.filter((rebuild) => rebuild.phase !== 'ended').map((rebuild) => ofRebuild(clusterId, rebuild, i18n)),
    ...operations.filter((operation) => operation.status === 'running').map((operation) => ofOperation(operation, i18n)),
  ];
}
