import { Progress, Text } from '@mantine/core';
import { Link } from 'wouter';
import { Name } from '../../common/Name';
import { useT } from '../../i18n/I18n';
import type { Running } from '../running';
import { Section } from './Section';

export function OperationsSection({ running }: { running: Running[] }) {
  const t = useT();
  return (
    <Section title={t('running.title')} className="cluster-operations" data-running={running.length > 0}>
      {running.length === 0 && <Text size="sm" c="dimmed">{t('running.none')}</Text>}
      <ul>
        {running.map(({ kind, id, title, lines, percent, href }) => (
          <li key={kind + id} data-operation={kind}>
            <Text size="sm" fw={600}><Link className="link" href={href}><Name text={title} /></Link></Text>
            {lines.filter(Boolean).map((line) => <Text key={line} size="sm"><Name text={line} /></Text>)}
            {percent !== null && <Progress mt={6} color="blue" bg="var(--mantine-color-body)" value={percent} aria-label={title} />}
          </li>
        ))}
      </ul>
    </Section>
  );
}
