import { useQueryClient } from '@tanstack/react-query';
import { paths } from '../api/paths';
import { useChange } from '../common/useChange';
import { setupKey } from './queries';
import { rememberRequest } from './requests';
import type { SetupBody, SetupView } from './types';

/** Starts or resumes a setup. `onStarted` is called even if the caller has been unmounted, as when the new cluster replaces the empty page. */
export function useStartSetup(name: string, body: SetupBody, onStarted?: () => void) {
  const client = useQueryClient();
  const send = useChange<SetupView>((setup) => {
    rememberRequest(name, body);
    client.setQueryData(setupKey(name), setup);
    onStarted?.();
  });
  return { start: () => send.mutate({ path: paths.setup(name), body }), isPending: send.isPending, error: send.error };
}
