import { Card, Group, NativeSelect, SegmentedControl, Stack, Text, Title } from '@mantine/core';
import { useState } from 'react';
import { Link, useSearchParams } from 'wouter';
import { keyText } from '../api/key';
import { useCluster, usePlan } from '../api/queries';
import { Loaded } from '../common/Loaded';
import { Name } from '../common/Name';
import { useT } from '../i18n/I18n';
import { RecoverConfirm } from './RecoverConfirm';
import { RecoveryPlanView } from './RecoveryPlanView';
import { RunProgress } from './RunProgress';
import { SwitchoverConfirm } from './SwitchoverConfirm';

const budgets = [1, 2, 5, 10, 30, 60].map((seconds) => ({ value: String(seconds * 1000), label: `${seconds} s` }));

/** What would happen if an instance died now, or if the primary handed its role over. */
export function PlanPage({ id }: { id: string }) {
  const t = useT();
  const [params, setParams] = useSearchParams();
  // What was started stays in sight: the plan that it came from no longer holds once it runs.
  const [started, setStarted] = useState<string | null>(null);
  const detail = useCluster(id);
  // Older links say takeover.
  const target = params.get('switchover') ?? params.get('takeover');
  const isSwitchover = target !== null;
  const primary = detail.data?.cluster.primary;
  const failed = params.get('failed') ?? (primary ? keyText(primary) : '');
  const switchover = target || 'auto';
  const [budget, setBudget] = useState('');
  const plan = usePlan(id, isSwitchover ? { takeover: switchover, budgetMilliseconds: budget || undefined } : { failed });
  const members = detail.data?.members ?? [];
  const options = members.map((m) => ({ value: keyText(m.key), label: `${keyText(m.key)} (${t(`role.${m.role}`)})` }));
  const needsRecovery = detail.data?.cluster.answers.some((a) => keyText(a.instance) === failed);
  const recover = !isSwitchover && detail.data && failed && <RecoverConfirm key={failed} detail={detail.data} failed={failed} onStarted={setStarted} />;
  return (
    <Stack gap="sm">
      <Group align="baseline">
        <Title order={1} size="h2">{t(isSwitchover ? 'plan.switchover' : started || needsRecovery ? 'recover.title' : 'plan.title')}</Title>
        <Link className="link" href={`/clusters/${encodeURIComponent(id)}`}><Name text={detail.data?.cluster.alias ?? id} /></Link>
      </Group>
      <Group align="end">
        <SegmentedControl aria-label={t('plan.question')} value={isSwitchover ? 'switchover' : 'failed'} onChange={(v) => setParams(v === 'switchover' ? { switchover: 'auto' } : { failed })} data={[{ value: 'failed', label: t('plan.dies') }, { value: 'switchover', label: t('plan.switchover') }]} />
        {isSwitchover
          ? <NativeSelect label={t('plan.newPrimary')} value={switchover} onChange={(e) => setParams({ switchover: e.currentTarget.value })} data={[{ value: 'auto', label: t('plan.auto') }, ...options.filter((o) => !primary || o.value !== keyText(primary))]} />
          : <NativeSelect label={t('plan.instance')} value={failed} onChange={(e) => setParams({ failed: e.currentTarget.value })} data={options} />}
        {isSwitchover && <NativeSelect label={t('plan.budget')} value={budget} onChange={(e) => setBudget(e.currentTarget.value)} data={[{ value: '', label: t('plan.clusterBudget') }, ...budgets]} />}
      </Group>
      {started && <Card withBorder><RunProgress uid={started} /></Card>}
      {plan.isPlaceholderData && <Text c="dimmed">{t('loading')}</Text>}
      {!started && (
        <Loaded query={plan}>
          {(p) => (
            <RecoveryPlanView plan={p}>
              {needsRecovery && recover}
              {isSwitchover && detail.data && p.candidate && <SwitchoverConfirm cluster={detail.data.cluster} plan={p} onStarted={setStarted} />}
            </RecoveryPlanView>
          )}
        </Loaded>
      )}
      {!started && !needsRecovery && plan.isSuccess && recover}
    </Stack>
  );
}
