import { useCallback } from 'react';
import { useSearchParams } from 'wouter';

/** A value of the address, so that what is seen can be shared. */
export function useQueryValue(name: string): [string, (value: string) => void] {
  const [params, setParams] = useSearchParams();
  const set = useCallback(
    (value: string) => {
      // Not from params: another value may have been set since the last render.
      const next = new URLSearchParams(location.search);
      if (value) next.set(name, value);
      else next.delete(name);
      setParams(next, { replace: true });
    },
    [name, setParams],
  );
  return [params.get(name) ?? '', set];
}
