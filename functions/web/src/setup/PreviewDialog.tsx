import { Alert, Button, Group, List, Stack, Text } from '@mantine/core';
import { ActionButton } from '../common/ActionButton';
import { Dialog } from '../common/Dialog';
import { ErrorNotice } from '../common/ErrorNotice';
import { Loaded } from '../common/Loaded';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';
import { useSetupPlan } from './queries';
import { SetupSteps } from './SetupSteps';
import type { SetupBody } from './types';
import { useStartSetup } from './useStartSetup';

interface Props {
  name: string;
  body: SetupBody;
  onStarted: () => void;
  onClose: () => void;
}

/** Shows the dry run of a setup, and starts it when it is confirmed. */
export function PreviewDialog({ name, body, onStarted, onClose }: Props) {
  const t = useT();
  const plan = useSetupPlan(name, body);
  const { start, isPending, error } = useStartSetup(name, body, onStarted);
  const title = t(`run.${body.action}`, { name });
  return (
    <Dialog size="lg" title={title} onClose={onClose}>
      <Loaded query={plan}>
        {(setup) => {
          const isRefused = setup.refusals.length > 0;
          return (
            <Stack>
              {isRefused ? <Refusals refusals={setup.refusals} /> : <Text size="sm">{t('preview.help')}</Text>}
              <SetupSteps setup={setup} />
              <ErrorNotice error={error ?? plan.error} />
              <Group justify="flex-end">
                <Button variant="default" onClick={onClose}>{t('cancel')}</Button>
                {isRefused && <Button loading={plan.isFetching} onClick={() => void plan.refetch()}>{t('preview.again')}</Button>}
                {!isRefused && <ActionButton size="sm" role="admin" loading={isPending} onClick={start}>{title}</ActionButton>}
              </Group>
            </Stack>
          );
        }}
      </Loaded>
    </Dialog>
  );
}

function Refusals({ refusals }: { refusals: string[] }) {
  const t = useT();
  return (
    <Alert color="red" title={t('preview.refused')}>
      <List size="sm">{refusals.map((refusal, index) => <List.Item key={index}><Said text={refusal} /></List.Item>)}</List>
    </Alert>
  );
}
