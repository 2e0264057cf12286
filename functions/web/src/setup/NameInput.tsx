import { TextInput } from '@mantine/core';
import { useT } from '../i18n/I18n';

export const isClusterName = (name: string): boolean => /^[a-z][a-z0-9_-]{0,29}$/.test(name);

export function NameInput({ value, onChange }: { value: string; onChange: (name: string) => void }) {
  const t = useT();
  const isInvalid = value !== '' && !isClusterName(value);
  return (
    <TextInput
      maw={480}
      autoCapitalize="none"
      label={t('create.name')}
      description={isInvalid ? undefined : t('create.nameRule')}
      error={isInvalid ? t('create.nameRule') : undefined}
      value={value}
      onChange={(e) => onChange(e.currentTarget.value)}
    />
  );
}
