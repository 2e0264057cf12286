import { NativeSelect, useMantineColorScheme, type MantineColorScheme } from '@mantine/core';
import { useI18n, type Language } from '../i18n/I18n';

const languages = [{ value: 'en', label: 'English' }, { value: 'zh-CN', label: '简体中文' }];

export function Choices() {
  const { t, language, choose } = useI18n();
  const { colorScheme, setColorScheme } = useMantineColorScheme();
  const schemes = (['auto', 'light', 'dark'] as const).map((value) => ({ value, label: t(`nav.scheme.${value}`) }));
  return (
    <>
      <NativeSelect label={t('nav.language')} value={language} onChange={(e) => choose(e.currentTarget.value as Language)} data={languages} />
      <NativeSelect label={t('nav.scheme')} value={colorScheme} onChange={(e) => setColorScheme(e.currentTarget.value as MantineColorScheme)} data={schemes} />
    </>
  );
}
