import { MantineProvider } from '@mantine/core';
import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { cleanup, configure, fireEvent, render, screen, waitFor } from '@testing-library/react';
import type { ReactNode } from 'react';
import { afterEach, expect, vi } from 'vitest';
import { I18nProvider } from '../i18n/I18n';
import type { HostView, SetupView } from './types';

configure({ asyncUtilTimeout: 20_000 });
vi.setConfig({ testTimeout: 60_000 });

afterEach(() => {
  cleanup();
  sessionStorage.clear();
  localStorage.clear();
  history.replaceState(null, '', '/');
  vi.unstubAllGlobals();
});

export const host = (name: string, change: Partial<HostView> = {}): HostView => ({
  name,
  kind: 'database',
  engine: 'mariadb',
  port: 3306,
  cluster: '',
  joinedAt: '2026-01-01T00:00:00Z',
  certificateExpiresAt: null,
  isRemoved: false,
  ...change,
});

export const setup = (change: Partial<SetupView> = {}): SetupView => ({
  name: 'shop',
  action: 'create',
  state: 'planned',
  steps: ['Create the accounts.', 'Start replication.'],
  completed: 0,
  message: '',
  notes: [],
  refusals: [],
  ...change,
});

export const problem = (status: number, detail: string) => () => Response.json({ detail }, { status });

/** Renders a component against a scripted service. A response is a value or a function, under a key such as `GET /hosts`; any other request gets 404. */
export function show(component: ReactNode, scripted: Record<string, unknown>) {
  const responses: Record<string, unknown> = {
    'GET /me': { role: 'admin', limited: [], isReadOnly: false },
    'POST /join-tokens': { token: 'abc.123', manager: 'm1:3000', expiresAt: '2026-01-01T01:00:00Z' },
    ...scripted,
  };
  const requests: { key: string; body: unknown }[] = [];
  vi.stubGlobal('fetch', async (path: string, { method, body }: RequestInit) => {
    const key = `${method} ${path.replace('/api/v2', '')}`;
    requests.push({ key, body: typeof body === 'string' ? JSON.parse(body) : undefined });
    const response = responses[key] ?? problem(404, 'Not found.');
    return typeof response === 'function' ? response() : Response.json(response);
  });
  vi.stubGlobal('matchMedia', () => ({ matches: false, addEventListener() {}, removeEventListener() {} }));
  vi.stubGlobal('ResizeObserver', class { observe() {} unobserve() {} disconnect() {} });

  const client = new QueryClient({ defaultOptions: { queries: { retry: false } } });
  render(
    <MantineProvider env="test">
      <I18nProvider>
        <QueryClientProvider client={client}>{component}</QueryClientProvider>
      </I18nProvider>
    </MantineProvider>,
  );
  return { responses, client, sent: (key: string) => requests.filter((request) => request.key === key).map((request) => request.body) };
}

// Without styles, nothing is hidden, and checking for that is slow.
export const button = (name: string) => screen.findByRole<HTMLButtonElement>('button', { name, hidden: true });

/** Clicks a button when the user's role has loaded and allows it. */
export async function press(name: string): Promise<void> {
  const found = await button(name);
  await waitFor(() => expect(found.disabled || found.getAttribute('aria-disabled') === 'true').toBe(false));
  fireEvent.click(found);
}

/** Clicks a button when it says that the user's role is too low. */
export async function pressDenied(name: string): Promise<void> {
  const found = await button(name);
  await waitFor(() => expect(found.getAttribute('aria-description')).toMatch(/needs the role/));
  fireEvent.click(found);
}

export async function enter(label: string, value: string): Promise<void> {
  fireEvent.change(await screen.findByLabelText(label), { target: { value } });
}
