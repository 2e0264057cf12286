import { Divider } from '@mantine/core';
import { useCheck } from '../api/queries';
import { CheckLines } from '../common/CheckLines';
import { Dialog } from '../common/Dialog';
import { Loaded } from '../common/Loaded';
import { useT } from '../i18n/I18n';
import { Protection } from './Protection';

/** Whether a failover would work now, and what it would lose. */
export function CheckDialog({ clusterId, onClose }: { clusterId: string; onClose: () => void }) {
  const t = useT();
  const check = useCheck(clusterId);
  return (
    <Dialog size="xl" title={t('check.title')} onClose={onClose}>
      <Loaded query={check}>
        {({ lines, protection }) => (
          <>
            <CheckLines lines={lines} />
            <Divider my="md" />
            <Protection protection={protection} />
          </>
        )}
      </Loaded>
    </Dialog>
  );
}
