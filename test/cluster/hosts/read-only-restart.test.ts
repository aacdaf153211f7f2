// @module-tag soak

import { readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { StateDisk } from '../../harness/rack/state-disk.ts';
import { run } from '../../harness/run-command.ts';
import { until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`a restart on a read-only disk: skipped, ${reason}`);

const SOCKET = '/run/holdfast/holdfast.sock';
const PID_FILE = '/run/holdfast/holdfastd.pid';
const CONFIGURATION = `property fencing-enabled=false no-quorum-policy=stop
primitive vip ocf:holdfast:vip params ip=${VIRTUAL_IP} nic=eth2 op monitor interval=2s
location first vip 100: m1
`;

/** Starts two nodes, of which m1 has the address and a state disk of its own. */
async function startPair() {
  const cluster = new NamespaceCluster();
  let disk: StateDisk | undefined;
  onTestFinished(async () => {
    await disk?.unmount();
    await cluster.close();
  });
  cluster.equip = async (machine) => {
    rmSync(machine.socket, { force: true });
    symlinkSync(`/proc/${machine.pid}/root${SOCKET}`, machine.socket);
  };
  cluster.beforeFirstBoot = async () => {
    disk = new StateDisk(cluster.machine('m1'));
    await disk.mount();
  };
  await cluster.open(2, { socket: SOCKET });
  await cluster.configure(CONFIGURATION);
  await until('the address', 30_000, async () => (await cluster.holderOf('vip')) === 'm1');
  await cluster.settled();
  return { cluster, node: cluster.machine('m1'), disk: disk! };
}

const hasAddress = async (node: Machine) => (await node.exec('ip', 'address')).includes(`${VIRTUAL_IP}/`);

async function killDaemon(node: Machine): Promise<void> {
  await node.script(
    'pid=$(cat "$0"); kill -9 $pid; while kill -0 $pid; do sleep 0.1; done 2> /dev/null',
    PID_FILE,
  );
}

describe.skipIf(reason)('a daemon that restarts on a read-only disk (rule 15)', () => {
  test('stops its resources, stays away from its peer, and joins once the disk is writable', async () => {
    const { cluster, node } = await startPair();
    const state = join(node.options.directory, 'state');
    await killDaemon(node);
    await run('mount', ['-o', 'remount,ro', state]);
    node.startDaemon();
    await until('the stop', 60_000, async () => !(await hasAddress(node)));
    await expect(node.client.status()).rejects.toThrow(/its disk accepts no writes/);
    const recovery = { survivor: 'm1', operator: 'ann', reason: 'm2 seems to be gone' };
    await expect(node.client.recover(recovery)).rejects.toMatchObject({ code: 'RECOVERY_REFUSED' });
    const { nodes } = await cluster.machine('m2').client.status();
    expect(nodes.find(({ name }) => name === 'm1')?.links.filter(({ up }) => up)).toEqual([]);
    const { pid } = await node.client.daemon();
    await run('mount', ['-o', 'remount,rw', state]);
    await until('the address again', 60_000, () => hasAddress(node));
    await cluster.settled();
    expect(await node.client.daemon()).toMatchObject({ pid });
  });

  test('stops its resources after an I/O error too, and then exits on request', async () => {
    const { node, disk } = await startPair();
    await disk.turnReadOnly();
    await killDaemon(node);
    node.startDaemon();
    await until('the stop', 60_000, async () => !(await hasAddress(node)));
    await node.script('kill $(cat "$0")', PID_FILE);
    await until('the exit', 60_000, () => readFileSync(node.logFile, 'utf8').includes('"daemon-stopped"'));
  });
});
