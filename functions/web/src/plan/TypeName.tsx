import { TextInput } from '@mantine/core';
import { useState } from 'react';
import { Name } from '../common/Name';
import { useT } from '../i18n/I18n';

/** Asks which cluster is meant. Where it is the next thing to do it takes the focus, unless somebody is using another control. */
export function TypeName({ name, value, isNext = true, onChange }: { name: string; isNext?: boolean; value: string; onChange: (value: string) => void }) {
  const t = useT();
  const [isFree] = useState(() => !document.activeElement?.matches('input, select, a, button'));
  return <TextInput w={340} maw="100%" autoFocus={isNext && isFree} autoComplete="off" autoCapitalize="none" label={<Name text={t('plan.typeName', { name })} />} value={value} onChange={(e) => onChange(e.currentTarget.value)} />;
}
