// @vitest-environment jsdom
import { screen } from '@testing-library/react';
import { describe, expect, it } from 'vitest';
import { detail as healthy } from '../cluster/fixture';
import { ActionsMenu } from '../cluster/menu/ActionsMenu';
import { ProtectionButton } from '../cluster/ProtectionButton';
import { button, enter, host, press, pressDenied, setup, show } from './fixture';
import { ShownSetup } from './ShownSetup';

const request = { action: 'protect', hosts: ['db1', 'db2'] };
const running = setup({ action: 'protect', state: 'running', message: 'Restarting db2.' });

function clusterPage({ alias = 'shop', isProtected = false }, responses: Record<string, unknown> = {}) {
  const detail = healthy({ alias, protection: { isProtected, lacks: [], isFailingOver: false, electionTerm: null } });
  return show(<><ProtectionButton detail={detail} /><ActionsMenu detail={detail} /><ShownSetup /></>, {
    'GET /hosts': { isEnabled: true, hosts: [host('db1')] },
    'POST /setups/shop?dryRun=true': setup({ action: 'protect' }),
    'POST /setups/shop': running,
    'GET /setups/shop': running,
    ...responses,
  });
}

async function openProtect(): Promise<void> {
  await press('Not protected');
  await press('Protect');
}

describe('Protect', () => {
  it('is not offered for a protected cluster', async () => {
    clusterPage({ isProtected: true });
    await press('Protected');
    await screen.findByRole('dialog');
    expect(screen.queryByText('Protect')).toBeNull();
  });

  it('needs an admin', async () => {
    clusterPage({}, { 'GET /me': { role: 'operator', limited: [], isReadOnly: false } });
    await press('Not protected');
    await pressDenied('Protect');
    expect(screen.queryByText('Protect this cluster')).toBeNull();
  });

  it('asks for ham4db init', async () => {
    clusterPage({}, { 'GET /hosts': { isEnabled: false, hosts: [] } });
    await openProtect();
    await screen.findByText('ham4db init');
    expect(screen.queryByText('Preview')).toBeNull();
  });

  it('shows which members still have to join', async () => {
    clusterPage({});
    await openProtect();
    await button('Create a token');
    expect([...document.querySelectorAll('[data-host]')].map((row) => row.textContent)).toEqual(['db1joined', 'db2not joined']);
  });

  it("uses the alias and the members' hosts, and shows the progress on the page", async () => {
    const { sent } = clusterPage({});
    await openProtect();
    await press('Preview');
    expect(screen.queryByLabelText('Cluster name')).toBeNull();
    await press('Protect shop');

    await screen.findByText('Restarting db2.');
    expect(screen.queryByRole('dialog')).toBeNull();
    expect(sent('POST /setups/shop?dryRun=true')).toEqual([request]);
    expect(sent('POST /setups/shop')).toEqual([request]);
  });

  it('replaces its dialog with the progress when it was opened by its URL', async () => {
    history.replaceState(null, '', '/?action=protect');
    clusterPage({});
    await press('Preview');
    await press('Protect shop');

    await screen.findByText('Restarting db2.');
    expect(location.search).toBe('?setup=shop');
  });

  it('asks for a name if the cluster has no alias', async () => {
    const { sent } = clusterPage({ alias: 'db1:3306' });
    await openProtect();
    expect((await button('Preview')).disabled).toBe(true);
    await enter('Cluster name', 'shop');
    await press('Preview');
    await press('Protect shop');

    await screen.findByText('Restarting db2.');
    expect(sent('POST /setups/shop')).toEqual([request]);
  });
});
