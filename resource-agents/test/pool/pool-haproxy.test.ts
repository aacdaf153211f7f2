// @module-tag soak

import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listProcesses } from '@holdfast/agent-sdk';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing } from '../built-agents.ts';
import { PoolNetwork, poolNeeds, SERVICE } from '../pool-network.ts';

const needs = { ...poolNeeds, haproxy: existsSync('/usr/sbin/haproxy'), nft: existsSync('/usr/sbin/nft') };
const skipped = isMissing(needs, 'a pool with HAProxy');
const agents = new BuiltAgents();
const network = new PoolNetwork(agents, 'hap');
const SOON = { timeout: 30_000 };
const provider = `${network.director}:pool`;
const directory = join(agents.directory, 'run');

/** Returns the pid of the HAProxy master. Its worker child serves clients and is replaced on each reload. */
const master = () => Number.parseInt(readFileSync(join(directory, 'pool-test.haproxy.pid'), 'utf8'), 10);
const worker = () => listProcesses().find(({ parentPid }) => parentPid === master())?.pid;

describe.skipIf(skipped)('a pool with the HAProxy backend', () => {
  const parameters = {
    ip: SERVICE,
    port: '80',
    backend: 'haproxy',
    servers: 'a=10.9.0.2:8000*3 b=10.9.0.3:8000',
    check_interval: '100ms',
  };
  const run = (operation: string, more: Record<string, string> = {}, code = 0) =>
    agents.expectCode(provider, operation, { ...parameters, ...more }, code);
  const responders = (times: number) => [...network.ask(times)].sort().join('');

  beforeAll(async () => {
    await agents.start();
    await network.open();
  });

  afterAll(async () => {
    network.close();
    await agents.stop();
  });

  test('distributes connections by weight, skips unresponsive servers and cleans up on stop', async () => {
    await agents.checkLifecycle(provider, parameters, async () => {
      expect(responders(8)).toBe('aaaaaabb');
      await network.kill('a');
      await expect.poll(() => network.ask(4), SOON).toBe('bbbb');
      await network.serve('a');
      await expect.poll(() => responders(4), SOON).toBe('aaab');
    });
    expect(readdirSync(directory).filter((name) => name.includes('haproxy'))).toEqual([]);
  });

  test('applies new servers and weights without a reload and keeps open connections', async () => {
    await run('start', { servers: 'a=10.9.0.2:8000' });
    const before = worker();
    const open = network.connect();
    await expect.poll(open.answers, SOON).toBe('a');
    await run('reload-agent', { servers: 'b=10.9.0.3:8000' });
    expect(network.ask(4)).toBe('bbbb');
    open.ask();
    await expect.poll(open.answers, SOON).toBe('aa');
    open.end();
    await run('reload-agent');
    expect(responders(4)).toBe('aaab');
    expect(worker()).toBe(before);
  });

  test('restarts HAProxy when it is killed, and reverts external changes', async () => {
    const killed = master();
    process.kill(killed, 'SIGKILL');
    // The worker of the killed master may still respond for a moment.
    await expect.poll(() => master() !== killed && worker() !== undefined, SOON).toBe(true);
    await expect.poll(() => responders(4), SOON).toBe('aaab');
    await run('monitor');
    const connectCode = `import socket; s = socket.socket(socket.AF_UNIX); s.connect("${directory}/pool-test.haproxy.sock")`;
    network.onDirector(
      `python3 -c '${connectCode}; s.sendall(b"disable server servers/10.9.0.2-8000\\n"); s.recv(9)'`,
    );
    await expect.poll(() => responders(4), SOON).toBe('aaab');
  });

  test('supports session persistence by cookie and by source address', async () => {
    await run('reload-agent', { cookie: 'SERVER' });
    expect(network.ask(5, 'cookie')).toMatch(/^(aaaaa|bbbbb)$/);
    expect(responders(4)).toBe('aaab');
    await run('reload-agent', { sticky: '1m' });
    expect(network.ask(5)).toMatch(/^(aaaaa|bbbbb)$/);
  });

  test('fails while HAProxy rejects the new configuration, and keeps serving the old one', async () => {
    // HAProxy stores milliseconds in 31 bits, so it rejects 30 days.
    expect((await run('reload-agent', { sticky: '30d' }, 1)).exitReason).toContain('haproxy: ');
    await run('monitor', { sticky: '30d' }, 1);
    expect(network.ask(2)).toMatch(/^[ab]{2}$/);
    await run('reload-agent');
    await run('monitor');
  });

  test('uses a sorry server that is also a pool server with weight 0', async () => {
    await run('reload-agent', { servers: 'a=10.9.0.2:8000*0', sorry_server: '10.9.0.2:8000' });
    expect(network.ask(2)).toBe('aa');
    await run('reload-agent');
  });

  test('switches to another backend and back and keeps open connections', async () => {
    const first = network.connect();
    await expect.poll(first.answers, SOON).toMatch(/^[ab]$/);
    await run('reload-agent', { backend: 'nftables' });
    expect(responders(4)).toBe('aaab');
    const second = network.connect();
    await expect.poll(second.answers, SOON).toMatch(/^[ab]$/);
    for (const each of [first, second]) each.ask();
    await expect.poll(() => first.answers() + second.answers(), SOON).toMatch(/^(aa|bb)(aa|bb)$/);
    await run('reload-agent');
    expect(responders(4)).toBe('aaab');
    second.ask();
    await expect.poll(second.answers, SOON).toMatch(/^(aaa|bbb)$/);
    for (const each of [first, second]) each.end();
    await run('stop');
    await run('monitor', {}, 7);
    expect(network.onDirector('nft list ruleset')).toBe('');
  });

  test('reports why it cannot start', async () => {
    const other = spawn('ip', ['netns', 'exec', network.director, 'python3', '-m', 'http.server', '80']);
    await expect
      .poll(() => network.onDirector('cat /proc/net/tcp'), SOON)
      .toContain(':0050 00000000:0000 0A');
    expect((await run('start', {}, 1)).exitReason).toContain('10.9.0.100:80');
    other.kill('SIGKILL');
    await run('stop');
    expect((await run('start', { method: 'flow-hash' }, 6)).exitReason).toContain('backend=haproxy');
  });
});
