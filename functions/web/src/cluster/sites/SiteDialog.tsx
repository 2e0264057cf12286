import { Alert, Group, NativeSelect, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { paths } from '../../api/paths';
import { useSitePlan } from '../../api/queries';
import type { ClusterDetail, ClusterSummary, OperationResource } from '../../api/types';
import { ActionButton } from '../../common/ActionButton';
import { Dialog } from '../../common/Dialog';
import { ErrorNotice } from '../../common/ErrorNotice';
import { Loaded } from '../../common/Loaded';
import { useChange } from '../../common/useChange';
import { useT } from '../../i18n/I18n';
import { RecoveryPlanView } from '../../plan/RecoveryPlanView';
import { RunProgress } from '../../plan/RunProgress';
import { TypeName } from '../../plan/TypeName';

type Verb = 'switch' | 'promote';

export const standbySitesOf = ({ members }: ClusterDetail): string[] => [...new Set(members.filter((member) => member.isAtStandbySite).map((member) => member.site))];

/** Shows the plan of a site switch or of a promotion after a disaster, and runs it. */
export function SiteDialog({ detail, verb, onClose }: { detail: ClusterDetail; verb: Verb; onClose: () => void }) {
  const t = useT();
  const sites = standbySitesOf(detail);
  const [site, setSite] = useState(sites[0] ?? '');
  const [uid, setUid] = useState('');
  return (
    <Dialog size="xl" title={t(`sites.${verb}`)} onClose={onClose}>
      {uid ? <RunProgress uid={uid} /> : (
        <Stack>
          {verb === 'promote' ? <Alert color="red">{t('sites.promoteHelp')}</Alert> : <Text size="sm">{t('sites.switchHelp')}</Text>}
          <NativeSelect label={t('placement.site')} data={sites} value={site} onChange={(e) => setSite(e.currentTarget.value)} />
          <Plan cluster={detail.cluster} verb={verb} site={site} onStarted={setUid} />
        </Stack>
      )}
    </Dialog>
  );
}

function Plan({ cluster, verb, site, onStarted }: { cluster: ClusterSummary; verb: Verb; site: string; onStarted: (uid: string) => void }) {
  const t = useT();
  const path = paths.cluster(cluster.clusterId, `/${verb}-site`);
  const query = useSitePlan(path, site);
  const [typed, setTyped] = useState('');
  const start = useChange<OperationResource>((run) => onStarted(run.uid));
  const submit = () => start.mutate({ path, body: { site, confirm: verb === 'promote' } });
  return (
    <Loaded query={query}>
      {(plan) => (
        <RecoveryPlanView plan={plan}>
          <ErrorNotice error={start.error} />
          {plan.isExecutable && (
            <Group align="end" gap="xs">
              <TypeName name={cluster.alias} value={typed} onChange={setTyped} />
              <ActionButton size="sm" role="operator" color={verb === 'promote' ? 'red' : undefined} disabled={typed !== cluster.alias} loading={start.isPending} onClick={submit}>{t(`sites.${verb}`)}</ActionButton>
            </Group>
          )}
        </RecoveryPlanView>
      )}
    </Loaded>
  );
}
