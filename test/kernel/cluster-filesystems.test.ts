// @module-tag kernel

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import {
  fencingRequests,
  guests,
  LAB,
  progress,
  putFile,
  run,
  scenario,
  snapshot,
  tryRun,
  waitFor,
} from '../harness/qemu/lab.ts';
import {
  exampleConfiguration,
  fencedCluster,
  loadConfiguration,
  NODES,
  type Node,
  runOnNodes,
} from './cluster.ts';

const KINDS = ['flock', 'fcntl'] as const;

/** Tries a write lock on bytes 10 to 19 without waiting, and prints the result of F_GETLK. */
const TRY_FCNTL = `python3 -c "
import fcntl, struct
file = open('/srv/shared/held', 'r+')
kind, _, start, length, _ = struct.unpack('hhqqi4x', fcntl.fcntl(file, fcntl.F_GETLK, struct.pack('hhqqi4x', fcntl.F_WRLCK, 0, 10, 10, 0)))
print('free' if kind == fcntl.F_UNLCK else f'held {start} {length}')
try: fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB, 10, 10); print('granted')
except BlockingIOError: print('refused')"`;

/** Takes a flock on a file and an fcntl lock on its first 15 bytes, and keeps both. */
async function holdLocks(node: Node): Promise<void> {
  const program = `import fcntl, time
file = open('/srv/shared/held', 'w'); fcntl.flock(file, fcntl.LOCK_EX); fcntl.lockf(file, fcntl.LOCK_EX, 15)
open('/run/held', 'w'); time.sleep(3600)`;
  await run(node, `setsid -f python3 -c "${program}"; until [ -e /run/held ]; do sleep 0.5; done`, 120);
}

async function installUnit(name: string, command: string): Promise<void> {
  const unit = `[Service]\nExecStart=${command}\n`;
  await Promise.all(NODES.map((node) => putFile(node, `/etc/systemd/system/${name}.service`, unit)));
}

function waitUntilOnNodes(what: string, script: string): Promise<boolean> {
  return waitFor(what, async () => {
    const outcomes = await Promise.all(NODES.map((node) => tryRun(node, script, 30)));
    return outcomes.every(({ code }) => code === 0);
  });
}

/** Follows the steps of docs/cluster-filesystems.md. Both nodes then run appender.py on GFS2. */
function gfs2Cluster(): Promise<void> {
  return snapshot('gfs2', async () => {
    await fencedCluster();
    const appender = readFileSync(join(import.meta.dirname, 'appender.py'), 'utf8');
    await Promise.all(NODES.map((node) => putFile(node, '/root/appender.py', appender)));
    await installUnit('appender', '/usr/bin/python3 /root/appender.py');
    const example = exampleConfiguration('shared-filesystem', {
      device: '/dev/shared/data',
      unit: 'appender',
    });
    await loadConfiguration(example.slice(0, example.indexOf('primitive shared-volume')));
    await waitUntilOnNodes('lvmlockd runs', 'lvmlockctl --info');
    await run(
      'node1',
      `vgcreate --shared shared /dev/vdc
      lvcreate --activate sy --size 200M --name data shared
      mkfs.gfs2 -q -O -K -J 8 -p lock_dlm -t shop:data -j 2 /dev/shared/data`,
    );
    await loadConfiguration(example);
    await waitForAppends(NODES);
  });
}

/** Returns the lines that a node has acknowledged since the snapshot was restored. */
function acknowledged(node: Node): string[] {
  const output = readFileSync(join(LAB, `run/${node}.console`), 'utf8');
  return [...output.matchAll(/appended <(\w+ node\d-\d+ \d+)>/g)].map(([, line]) => line!);
}

/** Waits until each node has appended three more lines under each kind of lock. */
async function waitForAppends(nodes: readonly Node[]): Promise<void> {
  const counts = () =>
    nodes.flatMap((node) =>
      KINDS.map((kind) => acknowledged(node).filter((line) => line.startsWith(kind)).length),
    );
  const before = counts();
  await waitFor(
    `${nodes.join(' and ')} append`,
    () => counts().every((now, at) => now >= before[at]! + 3),
    360,
  );
}

async function expectNoLostLine(node: Node): Promise<void> {
  const expected = NODES.flatMap(acknowledged);
  const stored = new Set((await run(node, 'cat /srv/shared/flock /srv/shared/fcntl')).split('\n'));
  expect(expected.filter((line) => !stored.has(line))).toEqual([]);
  progress(`all ${expected.length} acknowledged lines are stored`);
}

scenario('GFS2 loses no line through a power loss, the return of the node and daemon restarts', async () => {
  await gfs2Cluster();
  await holdLocks('node1');
  expect(await run('node2', TRY_FCNTL)).toBe('held 0 15\nrefused\n');
  expect((await tryRun('node2', 'flock -n /srv/shared/held true')).code).toBe(1);
  expect((await tryRun('node2', 'lvchange --activate ey shared/data')).output).toContain(
    'locked by other host',
  );

  // node1 founded the cluster and leads it.
  await guests.powerOff(guests.machine('node1'));
  await waitFor('node1 is fenced', () => fencingRequests().length > 0);
  await waitForAppends(['node2']);
  expect(await run('node2', TRY_FCNTL)).toBe('free\ngranted\n');
  await holdLocks('node2');
  await guests.boot(guests.machine('node1'));
  await waitForAppends(NODES);

  await run('node2', 'holdfast maintenance on');
  await run('node2', 'systemctl stop holdfastd');
  expect((await tryRun('node1', 'holdfast status')).output).toContain(
    'node2 is offline but still holds DLM locks',
  );
  expect(await run('node1', TRY_FCNTL)).toBe('held 0 15\nrefused\n');
  await run('node2', 'systemctl start holdfastd');
  await waitForAppends(NODES);
  await run('node1', 'systemctl restart holdfastd');
  await waitForAppends(NODES);
  expect(await run('node1', TRY_FCNTL)).toBe('held 0 15\nrefused\n');
  await run('node2', 'holdfast maintenance off');
  await waitForAppends(NODES);
  await expectNoLostLine('node1');

  await run('node2', 'holdfast resource stop shared-disk --wait 0');
  await waitUntilOnNodes('the filesystem is unmounted', '[ ! -e /sys/kernel/dlm/data ]');
  await run('node1', 'fsck.gfs2 -n /dev/shared/data');
  await run('node2', 'holdfast resource stop locking-clone --wait 0');
  await waitUntilOnNodes('the controllers have stopped', '! pgrep hf_dlm_controld');
  expect(await runOnNodes('ls /sys/kernel/dlm')).toEqual(['', '']);
  expect(fencingRequests()).toEqual(['node1 off', 'node1 on']);
});

scenario('a node whose DLM controller is killed is fenced, and the other continues on GFS2', async () => {
  await gfs2Cluster();
  await waitForAppends(NODES);
  await run('node2', 'kill -KILL "$(head -1 /run/holdfast-node/agents/dlm-dlm.pid)"');
  await waitFor('node2 is fenced and powered on again', () => fencingRequests().length > 1);
  await guests.powerOff(guests.machine('node2'));
  await waitForAppends(['node1']);
  await expectNoLostLine('node1');
  expect(fencingRequests()).toEqual(['node2 off', 'node2 on']);
});

scenario('on OCFS2 with o2cb, flock applies to both nodes and fcntl locks do not', async () => {
  await fencedCluster();
  await installUnit('idle', '/bin/sleep infinity');
  await runOnNodes(`o2cb add-cluster ocfs2
    for n in 1 2; do o2cb add-node --ip 10.77.0.$n ocfs2 node$n; done
    sed -i 's/^O2CB_ENABLED=.*/O2CB_ENABLED=true/' /etc/default/o2cb`);
  await run('node1', 'mkfs.ocfs2 -q -N 2 -J size=8M /dev/vdc');
  await loadConfiguration(exampleConfiguration('ocfs2', { device: '/dev/vdc', unit: 'idle' }));
  await waitUntilOnNodes('the service runs', 'systemctl is-active idle && mountpoint /srv/shared');
  await holdLocks('node1');
  expect((await tryRun('node2', 'flock -n /srv/shared/held true')).code).toBe(1);
  expect(await run('node1', TRY_FCNTL)).toBe('held 0 15\nrefused\n');
  expect(await run('node2', TRY_FCNTL)).toBe('free\ngranted\n');
});
