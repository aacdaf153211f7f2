// @module-tag kernel

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import {
  bootId,
  guests,
  LAB,
  progress,
  run,
  scenario,
  snapshot,
  tryRun,
  waitFor,
} from '../harness/qemu/lab.ts';
import { BEACON, installBeacon, watchBeacon } from './beacon.ts';
import { loadConfiguration, NODES, type Node, runOnNodes, unfencedCluster, waitForStart } from './cluster.ts';

const DISK = '/dev/vdc';
const MSGWAIT_SECONDS = 30;
const START_SBD = 'systemctl --quiet enable --now holdfast-sbd';

/** The priority of `anchor` makes node1 win the tie, so that it has to take over the beacon from node2. */
const CONFIGURATION = `primitive fence-disk stonith:fence_sbd params devices=${DISK} pcmk_host_list="node1 node2" \
  op start timeout=120s op monitor interval=5min timeout=60s
location fence-disk-on-node1 fence-disk 100: node1
primitive anchor ocf:heartbeat:Dummy meta priority=10
location anchor-on-node1 anchor 100: node1
${BEACON}`;

/** Follows docs/fencing.md, except that sbd starts late on node2, which the cluster must report. */
async function prepare(): Promise<void> {
  await unfencedCluster();
  await run('node1', `sbd -d ${DISK} -1 15 -4 ${MSGWAIT_SECONDS} create`);
  await Promise.all([runOnNodes(`echo SBD_DEVICE=${DISK} >> /etc/default/sbd`), installBeacon(NODES)]);
  await run('node1', START_SBD);
  await loadConfiguration(CONFIGURATION);
  const check = async () => (await tryRun('node1', 'holdfast cluster check')).output;
  await waitFor('cluster check reports that node2 lacks sbd', async () =>
    /^PROBLEM .*node2 cannot reach fence device fence-disk: sbd is not running/m.test(await check()),
  );
  await run('node2', START_SBD);
  await run('node1', 'holdfast resource cleanup fence-disk');
  await waitFor('cluster check accepts sbd on both nodes', async () => {
    const output = await check();
    return output.includes('all online') && !/^PROBLEM +fencing/m.test(output);
  });
  await waitForStart('node1', 'anchor', 'node1');
  await waitForStart('node1', 'beacon', 'node2');
}

/** Returns whether sbd has reset a node. A reset by the watchdog prints nothing. */
function wasResetBySbd(node: Node): boolean {
  return readFileSync(join(LAB, `run/${node}.console`), 'utf8').includes('sysrq: Resetting');
}

scenario(
  'a poison pill resets one of two partitioned nodes before its resource starts on the other',
  async () => {
    await snapshot('sbd', prepare);
    const senders = watchBeacon();
    const before = await Promise.all(NODES.map(bootId));
    expect(before).not.toContain(undefined);
    await waitFor('the beacon is received from node2', () => senders().includes('node2'));

    await guests.cut(guests.machine('node2'));
    await waitFor('sbd has reset a node', () => NODES.some(wasResetBySbd));
    const resetMs = performance.now();
    const slots = await run('node1', `sbd -d ${DISK} list`);
    expect(slots).toMatch(/node2\s+reset\s+node1/);
    expect(slots).toMatch(/node1\s+clear/);

    await waitFor('the beacon is received from node1', () => senders().includes('node1'));
    const waitedSeconds = Math.round((performance.now() - resetMs) / 1000);
    progress(`the takeover followed the reset by ${waitedSeconds} s`);
    expect(waitedSeconds).toBeGreaterThan(MSGWAIT_SECONDS / 2);

    await waitFor('node2 has started sbd at boot', async () => {
      const { code } = await tryRun('node2', 'systemctl is-active holdfast-sbd', 15);
      return code === 0;
    });
    const [winner, loser] = await Promise.all(NODES.map(bootId));
    expect(winner).toBe(before[0]);
    expect([undefined, before[1]]).not.toContain(loser);
    expect(NODES.filter(wasResetBySbd)).toEqual(['node2']);
    expect(senders()).toEqual(['node2', 'node1']);
  },
);

scenario('a poison pill resets a node whose resources have outlived the removal of the package', async () => {
  await snapshot('sbd', prepare);
  await run('node1', 'holdfast maintenance on');
  const before = await bootId('node2');
  for (const node of NODES)
    expect(await run(node, 'dpkg --remove holdfast')).toContain('sbd is still running');
  const senders = watchBeacon();
  await waitFor('the beacon is still received from node2', () => senders().includes('node2'));
  expect(await bootId('node2')).toBe(before);

  await run('node1', `sbd -d ${DISK} message node2 reset`);
  await waitFor('node2 has been reset', async () => ![undefined, before].includes(await bootId('node2')));

  // The unit's file is gone, but the command that the removal prints must still end sbd and disarm the watchdog.
  await run('node1', 'systemctl stop holdfast-sbd');
  expect(await run('node1', 'cat /sys/class/watchdog/watchdog0/state')).toContain('inactive');
});
