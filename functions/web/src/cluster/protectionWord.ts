import type { ClusterProtection } from '../api/types';

/** The key of the word for a cluster's protection. Its help text has the same key with `.help`. */
export function protectionWord({ isProtected, isFailingOver }: ClusterProtection) {
  if (isProtected) return 'protection.yes';
  return isFailingOver ? 'protection.inUse' : 'protection.no';
}
