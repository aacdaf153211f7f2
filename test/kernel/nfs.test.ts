// @module-tag kernel

import { expect } from 'vitest';
import { fencingRequests, guests, progress, putFile, run, scenario, waitFor } from '../harness/qemu/lab.ts';
import {
  exampleConfiguration,
  fencedCluster,
  loadConfiguration,
  type Node,
  peerOf,
  runOnNodes,
  waitForStart,
} from './cluster.ts';

const ADDRESS = '10.77.0.101';
/** The file that the client writes, as the server sees it. */
const FILE = '/srv/nfs/export/lines';

/** Locks a file and appends numbered lines until /run/stop exists. Prints each number once the server has stored it. */
const WRITER = `
import fcntl, itertools, os, time
file = os.open('/mnt/lines', os.O_RDWR | os.O_CREAT)
fcntl.lockf(file, fcntl.LOCK_EX)
for number in itertools.count(1):
    if os.path.exists('/run/stop'): break
    os.write(file, b'%d\\n' % number)
    os.fsync(file)
    print(number, flush=True)
    time.sleep(0.5)
os.close(file)
print('closed')
`;

/** Runs on the server, because the client's kernel would refuse a second local owner without asking the server. */
const TRY_LOCK = `python3 -S << 'END'
import fcntl, os
try:
    fcntl.lockf(os.open('${FILE}', os.O_RDWR), fcntl.LOCK_EX | fcntl.LOCK_NB)
    print('granted')
except BlockingIOError:
    print('refused')
END`;

scenario('an NFS client keeps its lock and its writes through a move and a power loss', async () => {
  const first = await startServer();
  const second = peerOf(first);
  await run('node3', `mount -t nfs -o vers=4.2 ${ADDRESS}:/srv/nfs/export /mnt`, 120);
  await run('node3', 'setsid -f python3 -S /root/writer.py > /run/writer.log 2>&1');
  await expectLockedWrites(first);

  progress(`moving the server to ${second}`);
  await run(first, `holdfast node standby ${first}`);
  await waitForStart(second, 'nfs-address', second);
  expect(fencingRequests()).toEqual([]);
  expect(await run(first, 'cat /proc/self/mountinfo')).not.toContain('/dev/vdc');
  await run(first, `holdfast node online ${first}`);
  await expectLockedWrites(second);

  await guests.powerOff(guests.machine(second));
  await waitForStart(first, 'nfs-address', first);
  expect(new Set(fencingRequests().map((request) => request.split(' ')[0]))).toEqual(new Set([second]));
  await expectLockedWrites(first);

  await run('node3', 'touch /run/stop');
  await waitFor('the client has closed the file', async () => (await writerLog()).at(-1) === 'closed');
  const acknowledged = (await writerLog()).slice(0, -1);
  expect(linesOf(await run(first, `cat ${FILE}`))).toEqual(acknowledged);
  expect((await run(first, TRY_LOCK)).trim()).toBe('granted');
});

/** Starts the example on the first shared disk, prepares the client, and returns the active node. */
async function startServer(): Promise<Node> {
  await fencedCluster();
  await Promise.all([
    // A short lease makes the client reconnect sooner. The grace period keeps its default, because it ends as soon as
    // the client has reclaimed its lock. With a name for the address, sm-notify ends that of NFSv3 at once.
    runOnNodes(`printf '[nfsd]\\nlease-time=20\\n' > /etc/nfs.conf.d/lease.conf
      echo '${ADDRESS} nfs' >> /etc/hosts
      systemctl start rpcbind`),
    run(
      'node3',
      `install -d -m 777 /root/disk/export
      mke2fs -q -F -t ext4 -E nodiscard -d /root/disk /dev/vdc 64M
      modprobe nfsv4`,
    ),
    putFile('node3', '/root/writer.py', WRITER),
  ]);
  const values = { address: ADDRESS, device: '/dev/vdc', clients: '10.77.0.0/24' };
  await loadConfiguration(`${exampleConfiguration('nfs-server', values)}\nop_defaults timeout=300s`);
  return waitForStart('node1', 'nfs-address');
}

/** Waits for new acknowledged writes, and checks that the client and the server both still have the lock. */
async function expectLockedWrites(server: Node): Promise<void> {
  const before = (await writerLog()).length;
  await waitFor(`the client writes to ${server}`, async () => (await writerLog()).length > before + 1);
  expect((await run(server, TRY_LOCK)).trim()).toBe('refused');
  expect(await run('node3', 'dmesg')).not.toMatch(/NFS: .*(lost \d+ locks|Lock reclaim failed)/);
}

/** Returns the lines that the writer has printed. Fails if it has reported an error. */
async function writerLog(): Promise<string[]> {
  const log = await run('node3', 'cat /run/writer.log');
  expect(log).not.toContain('Error');
  return linesOf(log);
}

function linesOf(text: string): string[] {
  return text.split('\n').filter(Boolean);
}
