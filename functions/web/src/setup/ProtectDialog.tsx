import type { ClusterDetail } from '../api/types';
import { Dialog } from '../common/Dialog';
import { Loaded } from '../common/Loaded';
import { useQueryValue } from '../common/useQueryValue';
import { useT } from '../i18n/I18n';
import { InitHint } from './InitHint';
import { isClusterName } from './NameInput';
import { ProtectForm } from './ProtectForm';
import { useHosts } from './queries';

/** Starts to protect a cluster. Its page then shows the progress. */
export function ProtectDialog({ detail: { cluster, members }, onClose }: { detail: ClusterDetail; onClose: () => void }) {
  const t = useT();
  const hosts = useHosts();
  const [, setShown] = useQueryValue('setup');
  // A cluster without an alias has the address of its primary in that place.
  const alias = isClusterName(cluster.alias) ? cluster.alias : '';
  const memberHosts = [...new Set(members.map((member) => member.key.host))];
  const showProgress = (name: string) => {
    setShown(name);
    onClose();
  };
  return (
    <Dialog size="lg" title={t('protect.title')} onClose={onClose}>
      <Loaded query={hosts}>
        {(view) => (view.isEnabled ? <ProtectForm alias={alias} members={memberHosts} hosts={view.hosts} onStarted={showProgress} /> : <InitHint />)}
      </Loaded>
    </Dialog>
  );
}
