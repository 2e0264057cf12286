import { Text } from '@mantine/core';
import { useMe } from '../api/queries';
import { Name } from '../common/Name';
import { useT } from '../i18n/I18n';

export function WhoAmI() {
  const t = useT();
  const me = useMe().data;
  if (!me) return null;
  return <Text size="sm" c="dimmed"><Name text={me.name ?? t('me.anonymous')} /> · {t('me.role', { role: t(`role.${me.role}`) })}</Text>;
}
