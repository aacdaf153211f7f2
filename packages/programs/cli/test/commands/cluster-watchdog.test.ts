import { ControlClient } from '@holdfast/client';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ensureWatchdogFencing } from '../../src/cluster/watchdog-fencing.ts';
import { ClusterWatchdog } from '../../src/commands/cluster/watchdog.ts';
import { Configure } from '../../src/commands/configure/index.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runAt } from '../run-command.ts';

const DEVICE = { path: '/dev/watchdog0', driver: 'i6300ESB timer', kind: 'emulated' };
let server: FakeControlServer;

beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
});
afterEach(() => server.close());

const type = (...words: string[]) => runAt(server.socket, ClusterWatchdog, words);
const set = (...options: string[]) => runAt(server.socket, Configure, ['property', ...options]);

/** Gives each node a device, of which those with a timeout are armed. */
function arm(timeouts: Readonly<Record<string, number>>): void {
  server.machines = ['n1', 'n2'].map((node) => ({
    node,
    watchdogs: [{ ...DEVICE, ...(node in timeouts && { isRunning: true, armedFor: 'emulated' }) }],
  }));
  server.alter = (status) => ({
    ...status,
    nodes: status.nodes.map((each) => {
      const watchdogMs = timeouts[each.name];
      return watchdogMs ? { ...each, watchdogMs } : each;
    }),
  });
}

test('the list says which nodes no watchdog can fence although watchdog fencing is on', async () => {
  await set('fencing-watchdog=emulated', 'fencing-watchdog-timeout=5s');
  arm({ n1: 10_000, n2: 10_000 });
  expect((await type()).out).not.toContain('warning');
  arm({ n1: 10_000 });
  expect((await type()).out).toContain('warning: no watchdog can fence n2 at present\n');
});

test('a repeated init fails if a node has no watchdog, unless that node is down', async () => {
  const repeat = () =>
    ensureWatchdogFencing(new ControlClient({ socketPath: server.socket }), 'emulated', 'init');
  await set('fencing-watchdog=emulated', 'fencing-watchdog-timeout=5s');
  arm({ n1: 10_000, n2: 10_000 });
  expect(await repeat()).toEqual([]);
  server.machines = server.machines.with(1, { node: 'n2', watchdogs: [] });
  await expect(repeat()).rejects.toThrow('on n2, there is no hardware or emulated watchdog');
  server.alter = (status) => ({
    ...status,
    nodes: status.nodes.map((each) =>
      each.name === 'n2' ? { ...each, state: 'offline' } : { ...each, watchdogMs: 10_000 },
    ),
  });
  expect(await repeat()).toEqual([]);
});
