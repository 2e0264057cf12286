import { Code, Text } from '@mantine/core';
import { useT } from '../i18n/I18n';

/** Hosts cannot join before the manager has a CA. */
export function InitHint() {
  const t = useT();
  return <Text size="sm">{t('create.init')} <Code>ham4db init</Code></Text>;
}
