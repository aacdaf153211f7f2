// @module-tag system

import { readFileSync, writeFileSync } from 'node:fs';
import type { StatusReport } from '@holdfast/protocol';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { ClusterStop } from '../../../packages/programs/cli/src/commands/cluster/stop.ts';
import { Configure } from '../../../packages/programs/cli/src/commands/configure/index.ts';
import { NodeAddress } from '../../../packages/programs/cli/src/commands/node/address.ts';
import { type Runnable, runAt } from '../../../packages/programs/cli/test/run-command.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { pause, until } from '../../harness/timing.ts';

let cluster: LoopbackCluster;

beforeAll(async () => {
  cluster = await startLoopbackCluster({ restartDelayMs: 500 });
});
afterAll(() => cluster?.close());
afterEach(() => {
  process.exitCode = 0;
});

const run = async (command: Runnable, ...argv: string[]) => {
  const outcome = await runAt(cluster.record.members[0]!.socket, command, argv);
  expect(outcome).toMatchObject({ code: 0 });
  return outcome;
};
const pids = () => cluster.record.members.map(({ name }) => cluster.supervisor.pidOf(name));

test('a node changes its address, and the others reconnect without a restart', async () => {
  const [first, second, third] = cluster.record.members;
  const before = pids();
  const address = third!.addresses[0]!.replace(/\.3:/, '.33:');
  await run(NodeAddress, third!.name, address);
  const configuration = JSON.parse(readFileSync(third!.configFile, 'utf8'));
  writeFileSync(third!.configFile, JSON.stringify({ ...configuration, links: [address] }));
  process.kill(before[2]!, 'SIGTERM');
  await until('its end', 20_000, () => cluster.supervisor.pidOf(third!.name) === undefined);
  cluster.supervisor.start(third!);
  for (const other of [first!, second!]) {
    await until(`a link from ${other.name}`, 30_000, async () => {
      const { nodes }: StatusReport = await clientOf(other).status({ timeoutMs: 2000 });
      const node = nodes.find(({ name }) => name === third!.name);
      return node?.state === 'online' && node.voter && node.links.every(({ up }) => up);
    });
  }
  expect(pids().slice(0, 2)).toEqual(before.slice(0, 2));
});

test('cluster stop --all waits for a slow service, and every daemon exits cleanly', async () => {
  const stubborn = `command=trap 'sleep 6; exit 0' TERM; while :; do sleep 0.1; done`;
  await run(
    Configure,
    ...['primitive', 'slow', 'ocf:holdfast:service', 'params', stubborn, 'stop_timeout=30s'],
    ...['op', 'stop', 'timeout=40s'],
  );
  const { leader } = await until('the service', 30_000, async () => {
    const status = await clientOf(cluster.record.members[0]!).status();
    return status.resources.some(({ id, role }) => id === 'slow' && role === 'Started') && status;
  });
  const beganMs = performance.now();
  const { out } = await run(ClusterStop, '--all', '--yes');
  expect(out).toContain('still active: slow');
  expect(out).toContain('the cluster has stopped');
  expect(performance.now() - beganMs).toBeGreaterThan(5000);
  await until('the end of all', 20_000, () => pids().every((pid) => pid === undefined));
  // The supervisor would restart a daemon that did not exit with code 0.
  await pause(1500);
  expect(pids()).toEqual([undefined, undefined, undefined]);
  expect(leader).toBeTruthy();
});
