import type { InstanceKey } from '../api/types';
import { wal } from './en-wal';
import type { Translate } from './I18n';

export const usesWal = (server: InstanceKey | null): boolean => server?.engine === 'postgresql' || server?.engine === 'opengauss';

const isWalName = (name: string): name is keyof typeof wal => name in wal;

/** Translates with the terms of a server's engine. */
export function inTermsOf(server: InstanceKey | null, t: Translate): Translate {
  if (!usesWal(server)) return t;
  return (name, values) => {
    const own = `wal.${name}`;
    return t(isWalName(own) ? own : name, values);
  };
}
