import { List, Text } from '@mantine/core';
import { Done } from '../common/Done';
import { Said } from '../common/Said';
import { useT } from '../i18n/I18n';
import type { SetupView } from './types';

/** The steps of a setup, with those that are done, and its notes. */
export function SetupSteps({ setup: { steps, completed, state, notes } }: { setup: SetupView }) {
  const t = useT();
  const current = state === 'running' || state === 'failed' ? completed : -1;
  return (
    <>
      <List type="ordered" size="sm" aria-label={t('plan.steps')}>
        {steps.map((step, index) => (
          <List.Item key={index} fw={index === current ? 700 : undefined} aria-current={index === current ? 'step' : undefined}>
            <Said text={step} />{index < completed && <Done />}
          </List.Item>
        ))}
      </List>
      {notes.map((note, index) => <Text key={index} size="sm"><Said text={note} /></Text>)}
    </>
  );
}
