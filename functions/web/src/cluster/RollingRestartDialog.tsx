import { Alert, Group, List, Stack, Text } from '@mantine/core';
import { keyText } from '../api/key';
import { paths } from '../api/paths';
import { useRollingRestart, useRollingRestartPlan } from '../api/queries';
import type { RollingRestartView } from '../api/types';
import { ActionButton } from '../common/ActionButton';
import { Dialog } from '../common/Dialog';
import { Done } from '../common/Done';
import { ErrorNotice } from '../common/ErrorNotice';
import { Loaded } from '../common/Loaded';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useChange } from '../common/useChange';
import { useT } from '../i18n/I18n';

const colors = { planned: 'gray', running: 'blue', succeeded: 'green', failed: 'red', cancelled: 'yellow' };

/** The progress of a running rolling restart, or the outcome of the last one and the plan for the next. */
export function RollingRestartDialog({ clusterId, onClose }: { clusterId: string; onClose: () => void }) {
  const t = useT();
  const path = paths.cluster(clusterId, '/rolling-restart');
  const latest = useRollingRestart(clusterId).data;
  return (
    <Dialog size="lg" title={t('rolling.title')} onClose={onClose}>
      <Stack>
        {latest && <Alert color={colors[latest.state]}>{t(`rolling.${latest.state}`)} <Said text={latest.message} /></Alert>}
        {latest?.state === 'running' ? <Steps restart={latest} path={path} /> : <Plan path={path} />}
      </Stack>
    </Dialog>
  );
}

function Plan({ path }: { path: string }) {
  const plan = useRollingRestartPlan(path);
  return <Loaded query={plan}>{(restart) => <Steps restart={restart} path={path} />}</Loaded>;
}

function Steps({ restart, path }: { restart: RollingRestartView; path: string }) {
  const t = useT();
  const change = useChange();
  const isRunning = restart.state === 'running';
  const submit = () => change.mutate({ path: isRunning ? `${path}/cancel` : path, body: {} });
  return (
    <Stack>
      {!isRunning && <Text size="sm">{t('rolling.planned')}</Text>}
      <List type="ordered" size="sm">
        {restart.steps.map((step, index) => (
          <List.Item key={index} fw={isRunning && index === restart.completed ? 700 : undefined}>
            <Name text={t(`rolling.${step.action}`, { name: keyText(step.instance) })} />{index < restart.completed && <Done />}
          </List.Item>
        ))}
      </List>
      <ErrorNotice error={change.error} />
      <Group justify="flex-end">
        {!restart.isCancelRequested && <ActionButton role="operator" onClick={submit}>{t(isRunning ? 'rolling.cancel' : 'rolling.begin')}</ActionButton>}
      </Group>
    </Stack>
  );
}
