import { Alert, Card, CloseButton, Group, Stack, Text, Title } from '@mantine/core';
import { Link } from 'wouter';
import { paths } from '../api/paths';
import { ActionButton } from '../common/ActionButton';
import { ErrorNotice } from '../common/ErrorNotice';
import { Loaded } from '../common/Loaded';
import { Name } from '../common/Name';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';
import { isActive, useSetup } from './queries';
import { recallRequest } from './requests';
import { SetupSteps } from './SetupSteps';
import { TokenCommand } from './TokenCommand';
import type { SetupBody, SetupView } from './types';
import { useStartSetup } from './useStartSetup';

const colors = { planned: 'blue', running: 'blue', succeeded: 'green', failed: 'red' };

/** The live progress of a setup, and what to do when it has ended. */
export function SetupProgress({ name, onClose }: { name: string; onClose: () => void }) {
  const t = useT();
  const query = useSetup(name);
  return (
    <Card withBorder p="sm" data-setup-state={query.data?.state}>
      <Stack gap="sm">
        <Group justify="space-between" wrap="nowrap">
          <Title order={2} size="h5"><Name text={query.data ? t(`run.${query.data.action}`, { name }) : name} /></Title>
          <CloseButton aria-label={t('close')} onClick={onClose} />
        </Group>
        <Loaded query={query}>
          {(setup) => (
            <>
              <Alert color={colors[setup.state]} role="status">
                {t(`run.${setup.state}`, { done: setup.completed, total: setup.steps.length })} <Said text={setup.message} />
              </Alert>
              <ErrorNotice error={query.error} />
              <SetupSteps setup={setup} />
              {isActive(setup) && <Text size="sm" c="dimmed">{t('run.continues')}</Text>}
              {setup.state === 'failed' && <AfterFailure setup={setup} />}
              {setup.state === 'succeeded' && <AfterSuccess name={setup.name} />}
            </>
          )}
        </Loaded>
      </Stack>
    </Card>
  );
}

function AfterFailure({ setup: { name, action } }: { setup: SetupView }) {
  const t = useT();
  const body = recallRequest(name);
  return body?.action === action ? <Resume name={name} body={body} /> : <Text size="sm">{t('run.repeat')}</Text>;
}

function Resume({ name, body }: { name: string; body: SetupBody }) {
  const t = useT();
  const { start, isPending, error } = useStartSetup(name, body);
  return (
    <>
      <ErrorNotice error={error} />
      <Group>
        <ActionButton size="sm" role="admin" loading={isPending} onClick={start}>{t('run.resume')}</ActionButton>
      </Group>
    </>
  );
}

function AfterSuccess({ name }: { name: string }) {
  const t = useT();
  const addRouter = (manager: string, token: string) => `ham4db router add ${name} --haproxy --manager ${manager} --token ${token}`;
  return (
    <>
      <Text size="sm"><Link className="link" href={paths.cluster(name)}>{t('run.open', { name })}</Link></Text>
      <TokenCommand help={t('token.routerHelp')} command={addRouter} />
    </>
  );
}
