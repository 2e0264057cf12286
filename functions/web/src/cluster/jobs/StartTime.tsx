import { TextInput } from '@mantine/core';
import { useT } from '../../i18n/I18n';

/** The moment that the field's local time stands for; null for an empty field. */
export const momentOf = (local: string): string | null => (local ? new Date(local).toISOString() : null);

export function StartTime({ value, isOptional = false, onChange }: { value: string; isOptional?: boolean; onChange: (value: string) => void }) {
  const t = useT();
  return <TextInput type="datetime-local" max="9999-12-31T23:59" label={t('jobs.at')} description={t(isOptional ? 'jobs.atOrNow' : 'jobs.atHelp')} value={value} onChange={(e) => onChange(e.currentTarget.value)} />;
}
