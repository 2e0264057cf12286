// @vitest-environment jsdom
import { screen } from '@testing-library/react';
import { describe, expect, it } from 'vitest';
import { problem, setup, show } from '../../setup/fixture';
import { detail, key } from '../fixture';
import { useRunning } from '../useRunning';
import { OperationsSection } from './OperationsSection';
import { RoutersSection } from './RoutersSection';

const Operations = () => <OperationsSection running={useRunning(detail())} />;

const rebuild = (uid: string, phase: string) => ({ uid, phase, request: { mode: 'add', instance: key(uid) }, progress: '', error: '', percent: 40 });
const items = () => [...document.querySelectorAll('li')].map((item) => [...item.querySelectorAll('p')].map((line) => line.textContent));

describe('Running operations', () => {
  it('include a setup and an operation, and nothing that has ended', async () => {
    const operation = { uid: 'o', status: 'running', startedAt: '2026-01-01T00:00:00Z', request: { kind: 'relocate', clusterId: 'c1', instance: key('db2') } };
    show(<Operations />, {
      'GET /setups/shop': setup({ action: 'protect', state: 'running', completed: 1, message: 'Restarting db2.' }),
      'GET /clusters/c1/rolling-restart': { state: 'failed' },
      'GET /clusters/c1/rebuilds': [rebuild('db4', 'copy'), rebuild('db5', 'ended')],
      'GET /operations?page=0&size=20&cluster=c1': [operation, { ...operation, uid: 'p', status: 'succeeded' }],
    });
    await Promise.all(['Protect shop', 'Copying', /relocate/].map((text) => screen.findByText(text)));
    expect(items()).toEqual([
      ['Protect shop', 'Step 2 of 2: Start replication.', 'Restarting db2.'],
      ['Add a replica: db4:3306', 'Copying'],
      ['Operation relocate on db2:3306', expect.stringMatching(/^Since /)],
    ]);
  });

  it('are shown to a user who may not read setups', async () => {
    show(<Operations />, { 'GET /setups/shop': problem(403, 'Forbidden.'), 'GET /clusters/c1/rebuilds': [rebuild('db4', 'copy')] });
    await screen.findByText('Copying');
    expect(screen.queryByText('Forbidden.')).toBeNull();
  });
});

describe('Routers', () => {
  it('name the primary only for a router that has confirmed it', async () => {
    const router = { primary: key('db1'), problem: null, warning: null };
    show(<RoutersSection detail={detail()} />, {
      'GET /clusters/c1/routers': [
        { ...router, name: 'HAProxy a:1', state: 'following' },
        { ...router, name: 'HAProxy b:1', state: 'updating' },
        { ...router, name: 'HAProxy c:1', state: 'noWriter', problem: 'HAProxy c:1: db1 is in maintenance.' },
      ],
    });
    await screen.findByText('no writes');
    expect(items()).toEqual([['HAProxy a:1', 'Sends writes to db1:3306'], ['HAProxy b:1'], ['HAProxy c:1', 'db1 is in maintenance.']]);
  });
});
