// @module-tag kernel

import { expect } from 'vitest';
import {
  bootId,
  guests,
  progress,
  putFile,
  run,
  scenario,
  snapshot,
  tryRun,
  waitFor,
} from '../harness/qemu/lab.ts';
import {
  joinCluster,
  loadConfiguration,
  NODES,
  type Node,
  runOnNodes,
  startDaemon,
  unfencedCluster,
  waitForStart,
} from './cluster.ts';

const TARGET = 'iqn.2026-01.test.lab:disk';
const DISK = '/dev/sda';
const READ_KEYS = `sg_persist --no-inquiry --in --read-keys ${DISK}`;

/** Exports a disk with LIO, the kernel's SCSI target. It needs the directory `pr` to store reservations. */
const EXPORT_DISK = `mkdir -p /etc/rtslib-fb-target/pr
targetcli /backstores/block create disk /dev/vdb
targetcli /iscsi create ${TARGET}
targetcli /iscsi/${TARGET}/tpg1/luns create /backstores/block/disk
for node in ${NODES.join(' ')}; do targetcli /iscsi/${TARGET}/tpg1/acls create ${TARGET}-$node; done`;

/** Uses the replication network, so that a node whose cluster link is cut still reaches the disk. */
const ATTACH_DISK = `echo InitiatorName=${TARGET}-$HOSTNAME > /etc/iscsi/initiatorname.iscsi
systemctl start iscsid
iscsiadm --mode discovery --type sendtargets --portal 10.77.1.3 --login
udevadm wait --timeout 120 ${DISK}`;

/** Records the keys that are registered when it starts, and then the result of each write. */
const WRITER = `#!/bin/bash
${READ_KEYS} > /run/keys-at-start
while :; do
  echo $HOSTNAME | dd of=${DISK} conv=sync oflag=direct status=none && echo written
  sleep 0.5
done &> /run/writes
`;

/** With `freeze`, a node without quorum leaves the writer running, so that only the target can reject its writes. */
const CONFIGURATION = `property no-quorum-policy=freeze fencing-timeout=180s
primitive fence-disk stonith:fence_scsi params devices=${DISK} pcmk_host_list="node1 node2" meta provides=unfencing \
  op start timeout=120s
location fence-disk-not-on-witness fence-disk -inf: node3
primitive writer systemd:writer meta requires=unfencing op start timeout=120s op stop timeout=120s
location writer-on-node2 writer 100: node2`;

/** node3 is both the target and a witness, because fabric fencing cannot break the tie of two nodes. */
async function prepare(): Promise<void> {
  await unfencedCluster();
  await run('node3', EXPORT_DISK);
  for (const node of NODES) {
    await putFile(node, '/usr/local/bin/writer', WRITER, '755');
    await putFile(node, '/etc/systemd/system/writer.service', '[Service]\nExecStart=/usr/local/bin/writer\n');
  }
  await Promise.all([startDaemon('node3'), runOnNodes(ATTACH_DISK)]);
  // The daemon waits only 10 s for the metadata, which is too short for the agent's first run on an emulated CPU.
  await runOnNodes('fence_scsi --action metadata');
  await joinCluster('node3', '--witness');
  await waitFor('the witness votes', async () =>
    (await tryRun('node1', 'holdfast cluster check')).output.includes('with 3 votes'),
  );
  await loadConfiguration(CONFIGURATION);
  await waitForStart('node1', 'writer', 'node2');
  await waitFor('two keys are registered', async () => (await registrations()).length === 2);
}

/** Returns the target's own list of registrations, sorted, such as `node1 fb5435319296`. */
async function registrations(): Promise<string[]> {
  const list = await run('node3', 'cat /sys/kernel/config/target/core/*/disk/pr/res_pr_registered_i_pts');
  return [...list.matchAll(/-(node\d)\S* Key: 0x0*(\w+)/g)].map(([, node, key]) => `${node} ${key}`).sort();
}

/** Returns the keys that were registered when the writer last started on a node. */
async function keysAtStart(node: Node): Promise<string[]> {
  return (await run(node, 'cat /run/keys-at-start')).match(/(?<=^ +0x)\w+/gm) ?? [];
}

/** Waits until the disk of the target holds the name of a node. */
async function waitForWrite(node: Node): Promise<void> {
  const read = 'dd if=/dev/vdb count=1 iflag=direct status=none | head -n 1';
  await waitFor(`${node} has written to the disk`, async () => (await run('node3', read)).startsWith(node));
}

scenario(
  'fence_scsi cuts a partitioned node off from the disk, and restores its key when it rejoins',
  async () => {
    await snapshot('fence-scsi', prepare);
    const boots = await Promise.all(NODES.map(bootId));
    expect(boots).not.toContain(undefined);
    const [key1, key2] = (await runOnNodes('cat /run/cluster.key')).map((key) => key.trim());
    expect(key1).not.toBe(key2);
    const bothRegistered = [`node1 ${key1}`, `node2 ${key2}`];
    expect(await registrations()).toEqual(bothRegistered);
    progress(`the registrations are ${bothRegistered.join(' and ')}`);
    await waitForWrite('node2');
    expect(await keysAtStart('node2')).toContain(key2);

    await guests.cut(guests.machine('node2'));
    await waitForWrite('node1');
    expect(await keysAtStart('node1')).toEqual([key1]);
    expect(await registrations()).toEqual([`node1 ${key1}`]);
    // Linux reports a reservation conflict as EBADE, "Invalid exchange".
    await waitFor('the writes of node2 fail', async () =>
      (await run('node2', 'tail -n 1 /run/writes')).includes('Invalid exchange'),
    );
    expect(await run('node2', 'dmesg')).toContain('reservation conflict');
    expect(await run('node2', 'uniq /run/writes')).toMatch(/^written\n(dd: .*\n)+$/);

    await guests.heal(guests.machine('node2'));
    await waitForWrite('node2');
    expect(await registrations()).toEqual(bothRegistered);
    expect(await keysAtStart('node2')).toContain(key2);
    await waitForStart('node1', 'writer', 'node2');
    expect(await runOnNodes('uniq /run/writes')).toEqual(['written\n', 'written\n']);
    expect(await Promise.all(NODES.map(bootId))).toEqual(boots);
  },
);
