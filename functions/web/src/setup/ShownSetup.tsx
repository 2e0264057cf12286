import { lazy, Suspense } from 'react';
import { useQueryValue } from '../common/useQueryValue';

const SetupProgress = lazy(async () => ({ default: (await import('./SetupProgress')).SetupProgress }));

/** The progress of the setup that the URL names, so that it survives a reload and the removal of the form that started it. */
export function ShownSetup() {
  const [name, setName] = useQueryValue('setup');
  if (name === '') return null;
  return <Suspense><SetupProgress key={name} name={name} onClose={() => setName('')} /></Suspense>;
}
