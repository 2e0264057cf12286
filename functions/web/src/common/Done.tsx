import { Text } from '@mantine/core';
import { useT } from '../i18n/I18n';

/** Follows a step that is complete. */
export function Done() {
  const t = useT();
  return <Text span size="sm" c="green"> ({t('setup.done')})</Text>;
}
