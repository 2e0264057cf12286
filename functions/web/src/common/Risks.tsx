import { Alert, List } from '@mantine/core';
import type { SettingRisk } from '../api/types';
import { useI18n } from '../i18n/I18n';
import { Name } from './Name';

/** Settings that can lose rows, or keep a failover from happening. */
export function Risks({ risks }: { risks: (SettingRisk & { on?: string })[] }) {
  const { t, say } = useI18n();
  if (risks.length === 0) return null;
  return (
    <Alert color="yellow" title={t('risks.title')}>
      <List size="sm">
        {risks.map((r) => (
          <List.Item key={`${r.on ?? ''} ${r.setting}`}><Name text={`${r.on ? `${r.on}: ` : ''}${r.setting}=${r.value}. ${say(r.risk)} ${t('risks.better', { advice: say(r.advice) })}`} /></List.Item>
        ))}
      </List>
    </Alert>
  );
}
