import type { SetupBody } from './types';

// A failed setup resumes when its request is repeated, and the service does not return that request.
const keyOf = (name: string) => `ham4db-setup:${name}`;

export const rememberRequest = (name: string, body: SetupBody): void => sessionStorage.setItem(keyOf(name), JSON.stringify(body));

/** The request with which this tab started a setup; null if it started none. */
export const recallRequest = (name: string): SetupBody | null => JSON.parse(sessionStorage.getItem(keyOf(name)) ?? 'null') as SetupBody | null;
