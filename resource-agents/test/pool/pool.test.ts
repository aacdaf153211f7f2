// @module-tag system

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type PoolServer, readServer } from '@holdfast/pool';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { countTrackedConnections } from '../../ocf/pool/conntrack.ts';
import { BuiltAgents, isMissing } from '../built-agents.ts';
import { PoolNetwork, poolNeeds, SERVICE } from '../pool-network.ts';

const skipped = isMissing({ ...poolNeeds, nft: existsSync('/usr/sbin/nft') }, 'a pool');
const agents = new BuiltAgents();
const network = new PoolNetwork(agents, 'nft');
const provider = `${network.director}:pool`;

describe.skipIf(skipped)('a pool between a client and two servers', () => {
  const parameters = {
    ip: SERVICE,
    port: '80',
    servers: 'a=10.9.0.2:8000*3 b=10.9.0.3:8000',
    check_interval: '100ms',
  };

  beforeAll(async () => {
    await agents.start();
    await network.open();
  });

  afterAll(async () => {
    network.close();
    await agents.stop();
  });

  test('distributes connections by weight, skips unresponsive servers and cleans up on stop', async () => {
    const forwarding = () => network.onDirector('cat /proc/sys/net/ipv4/ip_forward').trim();
    const before = forwarding();
    await agents.checkLifecycle(provider, parameters, async () => {
      await expect.poll(() => [...network.ask(8)].sort().join('')).toBe('aaaaaabb');
      await network.kill('a');
      await expect.poll(() => network.ask(4)).toBe('bbbb');
      await network.serve('a');
      await expect.poll(() => [...network.ask(4)].sort().join('')).toBe('aaab');
    });
    expect(network.onDirector('nft list ruleset')).toBe('');
    expect(forwarding()).toBe(before);
  });

  test('applies new servers and weights without interruption, and reverts external changes', async () => {
    await agents.expectCode(provider, 'start', parameters, 0);
    const only = { ...parameters, servers: 'b=10.9.0.3:8000' };
    await agents.expectCode(provider, 'reload-agent', only, 0);
    await expect.poll(() => network.ask(4)).toBe('bbbb');
    network.onDirector('nft flush ruleset');
    await expect.poll(() => network.ask(4)).toBe('bbbb');
    const sticky = { ...parameters, sticky: '1m' };
    await agents.expectCode(provider, 'reload-agent', sticky, 0);
    await expect.poll(() => network.ask(6)).toMatch(/^(aaaaaa|bbbbbb)$/);
    await agents.expectCode(provider, 'stop', sticky, 0);
    expect(network.onDirector('nft list ruleset')).toBe('');
  });

  test('fails no client connection when a server has just died', async () => {
    const unaware = { ...parameters, servers: 'a=10.9.0.2:8000 b=10.9.0.3:8000', check_interval: '1m' };
    await agents.expectCode(provider, 'start', unaware, 0);
    await expect.poll(() => [...network.ask(2)].sort().join('')).toBe('ab');
    await network.kill('a');
    expect(network.ask(3)).toBe('bbb');
    await network.kill('b');
    // No server is left. Once the pool has detected that, clients fail immediately instead of timing out.
    await agents.expectCode(provider, 'reload-agent', { ...unaware, servers: 'a=10.9.0.2:8000' }, 0);
    expect(network.ask(3)).toBe('---');
    for (const each of ['a', 'b'] as const) await network.serve(each);
    await agents.expectCode(provider, 'stop', unaware, 0);
  });

  test('applies new servers and keeps open connections', async () => {
    await agents.expectCode(provider, 'start', { ...parameters, servers: 'a=10.9.0.2:8000' }, 0);
    const open = network.connect();
    await expect.poll(open.answers).toBe('a');
    await agents.expectCode(provider, 'reload-agent', { ...parameters, servers: 'b=10.9.0.3:8000' }, 0);
    expect(network.ask(2)).toBe('bb');
    open.ask();
    await expect.poll(open.answers).toBe('aa');
    open.end();
    await agents.expectCode(provider, 'stop', parameters, 0);
  });

  test('counts the open connections of each server', async () => {
    await agents.expectCode(provider, 'start', parameters, 0);
    const open = network.connect();
    await expect.poll(open.answers).toMatch(/^[ab]$/);
    const file = join(agents.directory, 'tracked');
    writeFileSync(file, network.onDirector('cat /proc/net/nf_conntrack'));
    const servers = ['10.9.0.2:8000', '10.9.0.3:8000'].map((each) => readServer(each) as PoolServer);
    const counts = await countTrackedConnections(
      { address: SERVICE, protocol: 'tcp', ports: [80] },
      servers,
      file,
    );
    expect(Object.fromEntries(counts!)).toEqual({
      '10.9.0.2 8000': open.answers() === 'a' ? 1 : 0,
      '10.9.0.3 8000': open.answers() === 'b' ? 1 : 0,
    });
    open.end();
    await agents.expectCode(provider, 'stop', parameters, 0);
  });

  test('fails its monitor if IP forwarding was disabled, and enables it again on restart', async () => {
    await agents.expectCode(provider, 'start', parameters, 0);
    network.onDirector("sh -c 'echo 0 > /proc/sys/net/ipv4/ip_forward'");
    expect((await agents.expectCode(provider, 'monitor', parameters, 1)).exitReason).toContain(
      'IP forwarding is disabled',
    );
    await agents.expectCode(provider, 'stop', parameters, 0);
    await agents.expectCode(provider, 'start', parameters, 0);
    await expect.poll(() => network.ask(1)).toMatch(/^[ab]$/);
    await agents.expectCode(provider, 'stop', parameters, 0);
  });
});
