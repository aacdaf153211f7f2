// @module-tag soak

import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { NETWORKS } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`an excluded node with an address: skipped, ${reason}`);

const CONFIGURATION = `property fencing-enabled=false
primitive vip ocf:holdfast:vip params ip=${VIRTUAL_IP} nic=eth2 op monitor interval=2s meta guarantee=availability
location first vip 100: m1
`;

const hasAddress = async (node: Machine) => (await node.exec('ip', 'address')).includes(`${VIRTUAL_IP}/`);

async function startPair() {
  const cluster = new NamespaceCluster();
  onTestFinished(() => cluster.close());
  await cluster.open(2);
  await cluster.configure(CONFIGURATION);
  const [first, second] = cluster.machines as [Machine, Machine];
  await until('the address', 30_000, () => hasAddress(first));
  await cluster.settled();
  return { cluster, first, second };
}

/** Waits for the daemon to fail, and returns the code of its error. */
function failureOf({ logFile }: Machine): Promise<string> {
  return until('the exit', 60_000, () => {
    const lines = readFileSync(logFile, 'utf8').split('\n');
    return JSON.parse(lines.find((line) => line.includes('"daemon-failed"')) ?? '{}').code;
  });
}

describe.skipIf(reason)('a node that has started an address without a leader (rule 30)', () => {
  test('stops it before it exits, when it learns that a forced recovery has barred it', async () => {
    const { cluster, first, second } = await startPair();
    await cluster.cut(second, NETWORKS);
    await until('the second holder', 60_000, () => hasAddress(second));
    const recovery = { survivor: 'm1', operator: 'ann', reason: 'm2 seems to be gone' };
    await until('the recovery', 60_000, () => first.client.recover(recovery).then(() => true));
    await cluster.heal(second, NETWORKS);
    expect(await failureOf(second)).toBe('MEMBER_BARRED');
    expect([await hasAddress(first), await hasAddress(second)]).toEqual([true, false]);
  });

  test('stops it before it exits, when it learns that its store was restored', async () => {
    const { cluster, first, second } = await startPair();
    const [store, backup] = ['state/store', 'backup'].map((each) => join(second.options.directory, each));
    await second.signalDaemon('KILL');
    cpSync(store!, backup!, { recursive: true });
    second.startDaemon();
    await until('the second incarnation', 60_000, async () =>
      (await cluster.settled()).nodes.some(({ name, incarnation }) => name === 'm2' && incarnation === 2),
    );
    await second.signalDaemon('KILL');
    rmSync(store!, { recursive: true });
    cpSync(backup!, store!, { recursive: true });
    await cluster.cut(second, NETWORKS);
    second.startDaemon();
    await until('the second holder', 60_000, () => hasAddress(second));
    await cluster.heal(second, NETWORKS);
    expect(await failureOf(second)).toBe('STORE_OUTDATED');
    expect([await hasAddress(first), await hasAddress(second)]).toEqual([true, false]);
  });
});
