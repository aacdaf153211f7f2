// @module-tag soak

import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import type { StatusReport } from '@holdfast/client';
import { expect, onTestFinished, test } from 'vitest';
import { startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { run } from '../../harness/run-command.ts';
import type { HoldfastNode, TestCluster } from '../../harness/test-cluster.ts';
import { until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`the harness in network namespaces: skipped, ${reason}`);

/** Takes a node through a cut link and a power loss, using only the interface that all backends have. */
async function loseAndRegainNode(cluster: TestCluster<HoldfastNode>): Promise<void> {
  const [observer, , node] = cluster.machines as [HoldfastNode, HoldfastNode, HoldfastNode];
  const awaitOnline = (isOnline: boolean) =>
    until(`${node.name} to be ${isOnline ? 'online' : 'lost'}`, 60_000, async () => {
      const { nodes } = JSON.parse(await observer.holdfast('status --json || true')) as StatusReport;
      return nodes.some(({ name, state }) => name === node.name && (state === 'online') === isOnline);
    });
  await awaitOnline(true);
  await cluster.cut(node);
  await awaitOnline(false);
  expect(await node.exec('echo', "it's $HOME")).toBe("it's $HOME\n");
  await cluster.heal(node);
  await awaitOnline(true);
  await cluster.powerOff(node);
  await expect(async () => node.holdfast('status')).rejects.toThrow();
  await awaitOnline(false);
  await cluster.boot(node);
  await awaitOnline(true);
  expect(await once(cluster.spawnClient('true'), 'exit')).toEqual([0, null]);
}

test('a node on a loopback address rejoins after a cut link and after a power loss', async () => {
  const cluster = await startLoopbackCluster();
  onTestFinished(() => cluster.close());
  await loseAndRegainNode(cluster);
});

test.skipIf(reason)('a node in a namespace rejoins after a cut link and after a power loss', async () => {
  const cluster = new NamespaceCluster();
  onTestFinished(() => cluster.close());
  await cluster.open(3);
  await loseAndRegainNode(cluster);
});

test.skipIf(reason)('a cluster test and its commands have no route out of the host', async () => {
  expect(Object.keys(networkInterfaces())).toEqual(['lo']);
  expect(await run('ip', ['route'])).toBe('');
});
