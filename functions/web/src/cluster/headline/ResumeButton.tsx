import { useState } from 'react';
import { paths } from '../../api/paths';
import { ActionButton } from '../../common/ActionButton';
import { Confirm } from '../../common/Confirm';
import { useT } from '../../i18n/I18n';

/** Ends a pause. The service refuses if something has diverged, and says what. */
export function ResumeButton({ clusterId }: { clusterId: string }) {
  const t = useT();
  const [asks, setAsks] = useState(false);
  const change = { path: paths.cluster(clusterId, '/resume'), body: {} };
  return (
    <>
      <ActionButton role="operator" size="sm" variant="filled" onClick={() => setAsks(true)}>{t('pause.resume')}</ActionButton>
      {asks && <Confirm action={t('pause.resume')} text={t('pause.confirm')} change={change} onClose={() => setAsks(false)} />}
    </>
  );
}
