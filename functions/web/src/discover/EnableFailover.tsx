import { Stack, Text } from '@mantine/core';
import { Copyable } from '../common/Copyable';
import { useT } from '../i18n/I18n';

export function EnableFailover({ setting, alias }: { setting: string; alias?: string }) {
  const t = useT();
  return (
    <Stack gap="xs">
      <Text size="sm">{t('setup.enableHelp')} {!alias && t('setup.all')}</Text>
      <Copyable text={`"${setting}": ${JSON.stringify([alias ? `alias=${alias}` : '*'])}`} />
      <Copyable text="ham4db configuration reload" />
    </Stack>
  );
}
