import { Text } from '@mantine/core';
import { keyText } from '../../api/key';
import { useRouters } from '../../api/queries';
import type { ClusterDetail, RouterView } from '../../api/types';
import { Loaded } from '../../common/Loaded';
import { useI18n, useT } from '../../i18n/I18n';
import { Entry } from './Entry';
import { Section } from './Section';

const colors: Record<RouterView['state'], string> = { following: 'green', updating: 'blue', faulty: 'orange', noWriter: 'red' };

export function RoutersSection({ detail: { cluster } }: { detail: ClusterDetail }) {
  const t = useT();
  const query = useRouters(cluster.clusterId);
  return (
    <Section title={t('routers.title')}>
      <Loaded query={query}>
        {(routers) => routers.length === 0
          ? <Text size="sm" c="dimmed">{t('routers.none')}</Text>
          : <ul>{routers.map((router, index) => <Router key={index} router={router} />)}</ul>}
      </Loaded>
    </Section>
  );
}

function Router({ router: { name, state, primary, problem, warning } }: { router: RouterView }) {
  const { t, say } = useI18n();
  const target = state === 'following' ? t('routers.writesTo', { primary: keyText(primary) }) : '';
  // The service's sentences begin with the router's name, which is already shown.
  const remarks = [problem, warning].map((text) => say(text ?? '').replace(`${name}: `, ''));
  return <Entry name={name} state={t(`routers.state.${state}`)} color={colors[state]} lines={[target, ...remarks]} />;
}
