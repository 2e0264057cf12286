// @vitest-environment jsdom
import { fireEvent, screen } from '@testing-library/react';
import { describe, expect, it } from 'vitest';
import { ClustersPage } from '../clusters/ClustersPage';
import { button, enter, host, press, pressDenied, problem, setup, show } from './fixture';

const dryRun = 'POST /setups/shop?dryRun=true';
const start = 'POST /setups/shop';
const progress = 'GET /setups/shop';
const pair = 'While one of the two servers is down';
const shop = { clusterId: 'c1', name: 'db1:3306', alias: 'shop', instances: 1, findings: [], answers: [], health: { state: 'healthy', reasons: [] } };

const emptyPage = (responses: Record<string, unknown> = {}) =>
  show(<ClustersPage />, {
    'GET /clusters': [],
    'GET /hosts': { isEnabled: true, hosts: [host('db1'), host('db2'), host('db3')] },
    [dryRun]: setup(),
    ...responses,
  });

async function fillIn(...hosts: string[]): Promise<void> {
  for (const name of hosts) fireEvent.click(await screen.findByLabelText(name));
  await enter('Cluster name', 'shop');
}

describe('the empty page', () => {
  it('asks for ham4db init, and keeps the discovery form', async () => {
    emptyPage({ 'GET /hosts': { isEnabled: false, hosts: [] } });
    await screen.findByText('ham4db init');
    await screen.findByLabelText('Address');
    expect(screen.queryByText('Create a token')).toBeNull();
  });

  it('shows the join command with a token, and lists free database hosts as they join', async () => {
    const { responses, sent } = emptyPage({ 'GET /hosts': { isEnabled: true, hosts: [] } });
    await screen.findByText(/No host is free yet/);
    await screen.findByLabelText('Address');
    expect(sent('POST /join-tokens')).toEqual([]);

    await press('Create a token');
    await screen.findByText('ham4db-agent join m1:3000 --token abc.123');
    const others = [host('used', { cluster: 'crm' }), host('gone', { isRemoved: true }), host('lb1', { kind: 'router' })];
    responses['GET /hosts'] = { isEnabled: true, hosts: [host('db1'), ...others] };

    await screen.findByLabelText('db1');
    expect(screen.getAllByRole('checkbox')).toHaveLength(1);
  });

  it('lets only an admin create a token or a plan', async () => {
    const { sent } = emptyPage({ 'GET /me': { role: 'operator', limited: [], isReadOnly: false } });
    await fillIn('db1', 'db2');
    await pressDenied('Create a token');
    await pressDenied('Preview');
    expect(screen.queryByRole('dialog')).toBeNull();
    expect(sent('POST /join-tokens')).toEqual([]);
  });

  it('needs a host and a valid name', async () => {
    emptyPage();
    await fillIn();
    const preview = await button('Preview');
    expect(preview.disabled).toBe(true);
    await fillIn('db1');
    expect(preview.disabled).toBe(false);
    for (const name of ['', 'Shop', '1shop', 'a/b', 'a'.repeat(31)]) {
      await enter('Cluster name', name);
      expect(preview.disabled, name).toBe(true);
    }
  });

  it('sends the primary first, and no choice for three hosts', async () => {
    const { sent } = emptyPage();
    await fillIn('db1', 'db2', 'db3');
    await enter('Primary', 'db3');
    expect(screen.queryByLabelText(pair)).toBeNull();
    await press('Preview');

    await screen.findByText('Start replication.');
    expect(sent(dryRun)).toEqual([{ action: 'create', hosts: ['db3', 'db1', 'db2'] }]);
    expect(sent(start)).toEqual([]);
  });

  it.each([[null, 'degrade'], ['block', 'block']])('explains the choice for two hosts: choosing %s sends %s', async (choice, whenTooFew) => {
    const { sent } = emptyPage();
    await fillIn('db2', 'db1');
    screen.getByText(/^Degrading keeps/);
    screen.getByText(/^Blocking loses/);
    if (choice) await enter(pair, choice);
    await press('Preview');

    await button('Create shop');
    expect(sent(dryRun)).toEqual([{ action: 'create', hosts: ['db2', 'db1'], whenTooFew }]);
  });

  it('cannot confirm a refused plan until it is checked again', async () => {
    const { responses } = emptyPage({ [dryRun]: setup({ refusals: ['db2 holds data.'] }) });
    await fillIn('db1', 'db2');
    await press('Preview');
    await screen.findByText('db2 holds data.');
    expect(screen.queryByRole('button', { name: 'Create shop' })).toBeNull();

    responses[dryRun] = setup();
    await press('Check again');
    await button('Create shop');
  });

  it('shows why the start was refused', async () => {
    emptyPage({ [start]: problem(409, 'Port 3306 of db2 is closed.') });
    await fillIn('db1', 'db2');
    await press('Preview');
    await press('Create shop');
    await screen.findByText('Port 3306 of db2 is closed.');
    expect(location.search).toBe('');
  });

  it('shows the progress even if the cluster is listed before the start is confirmed, and then the next command', async () => {
    const running = setup({ state: 'running', completed: 1, message: 'Waiting for db2.' });
    let respond = (_: Response) => {};
    const { responses, client, sent } = emptyPage({ [start]: () => new Promise((resolve) => (respond = resolve)), [progress]: running });
    await fillIn('db1', 'db2', 'db3');
    await press('Preview');
    await press('Create shop');
    responses['GET /clusters'] = [shop];
    await client.invalidateQueries({ queryKey: ['clusters'] });
    await screen.findByRole('searchbox');
    respond(Response.json(running));

    await screen.findByText('Waiting for db2.');
    expect(screen.getByRole('listitem', { current: 'step' }).textContent).toBe('Start replication.');
    expect(sent(start)).toEqual(sent(dryRun));

    responses[progress] = setup({ state: 'succeeded', completed: 2, notes: ['One manager is a single point of failure.'] });
    expect((await screen.findByRole('link', { name: 'Open shop' })).getAttribute('href')).toBe('/clusters/shop');
    screen.getByText('One manager is a single point of failure.');
    await press('Create a token');
    await screen.findByText('ham4db router add shop --haproxy --manager m1:3000 --token abc.123');
  });

  it('resumes a failed creation with the same request', async () => {
    const failed = setup({ state: 'failed', message: 'db2 is unreachable.' });
    const { responses, sent } = emptyPage({ [start]: setup({ state: 'running' }), [progress]: failed });
    await fillIn('db1', 'db2');
    await press('Preview');
    await press('Create shop');
    await screen.findByText('db2 is unreachable.');

    responses[start] = () => Response.json((responses[progress] = setup({ state: 'running' })));
    await press('Resume');
    await screen.findByText(/^Running/);
    expect(sent(start)).toEqual([...sent(dryRun), ...sent(dryRun)]);
  });

  it('shows the setup that the URL names, and cannot resume one whose request it does not know', async () => {
    history.replaceState(null, '', '/?setup=shop');
    emptyPage({ [progress]: setup({ state: 'failed' }) });
    await screen.findByText(/repeat the command/);
    expect(screen.queryByText('Resume')).toBeNull();

    await press('Close');
    await screen.findByLabelText('Cluster name');
  });

  it('is in Chinese too', async () => {
    localStorage.setItem('ham4db-language', 'zh-CN');
    emptyPage();
    await screen.findByLabelText('集群名称');
  });
});
