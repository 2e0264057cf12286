import { keyText } from '../api/key';
import { paths, query } from '../api/paths';
import type { InstanceKey } from '../api/types';

/** The page that previews a switchover, to the best replica unless one is given. */
export const switchoverPage = (clusterId: string, to?: InstanceKey): string => paths.cluster(clusterId, `/plan${query({ switchover: to ? keyText(to) : 'auto' })}`);
