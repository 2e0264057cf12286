import { NativeSelect, Stack, Text } from '@mantine/core';
import { useT } from '../i18n/I18n';
import type { WhenTooFew } from './types';

const choices: WhenTooFew[] = ['degrade', 'block'];

/** With two servers, no other replica can acknowledge commits while one is down. */
export function PairChoice({ value, onChange }: { value: WhenTooFew; onChange: (value: WhenTooFew) => void }) {
  const t = useT();
  return (
    <Stack gap="xs">
      <NativeSelect
        maw={480}
        label={t('create.pair')}
        data={choices.map((choice) => ({ value: choice, label: t(`desired.${choice}`) }))}
        value={value}
        onChange={(e) => onChange(e.currentTarget.value as WhenTooFew)}
      />
      {choices.map((choice) => <Text key={choice} size="sm">{t(`create.${choice}`)}</Text>)}
    </Stack>
  );
}
