import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../harness/paths.ts';
import { LAB, progress, putFile, run, snapshot, waitFor } from '../harness/qemu/lab.ts';
import {
  exampleConfiguration,
  fencedCluster,
  loadConfiguration,
  NODES,
  type Node,
  peerOf,
  runOnNodes,
  waitForStart,
} from './cluster.ts';

export const DATABASE_ADDRESS = '10.77.0.100';

/** Gives both nodes the same filesystem with a data directory, so that DRBD has nothing to copy. */
const FORMAT_DISKS = `mkdir files
cp -a ../root/var/lib/mysql files/mysql
mke2fs -q -F -t ext4 -E lazy_itable_init=0 -d files node1.raw 380M
rm -r files
dd if=node1.raw of=node2.raw bs=1M conv=notrunc,sparse status=none`;

/** The short timeout is raised for the emulated CPU. The long one is the setting of docs/drbd.md. */
const CREATE_DEVICE = `sed -i 's/usage-count [a-z]*;/usage-count no; cmd-timeout-short 120; cmd-timeout-long 0;/' /etc/drbd.d/global_common.conf
grep -q 'cmd-timeout-long 0' /etc/drbd.d/global_common.conf
modprobe drbd
drbdadm -- --force create-md r0
drbdadm up r0
until grep -q cs:Connected /proc/drbd; do [ $SECONDS -lt 120 ]; sleep 1; done`;

/** The agent reports a start before the server accepts connections. */
const CREATE_TABLE = `until mariadb -e 'select 1'; do [ $SECONDS -lt 120 ]; sleep 1; done
mariadb -e 'create database lab; create table lab.t (n int primary key); create user lab; grant all on lab.* to lab'
sync`;

/** Provides a cluster that runs examples/drbd-mariadb, with the empty table `lab.t`. Returns the roles of the nodes. */
export async function drbdCluster(): Promise<{ primary: Node; secondary: Node }> {
  await snapshot('drbd', async () => {
    await fencedCluster();
    await createDevice();
    await loadConfiguration(exampleConfiguration('drbd-mariadb', { address: DATABASE_ADDRESS }));
    const primary = await waitForStart('node1', 'drbd-address');
    await run(primary, CREATE_TABLE);
    await waitForReplication(primary);
  });
  const primary = await waitForStart('node1', 'drbd-address');
  return { primary, secondary: peerOf(primary) };
}

/** Waits until the node's /proc/drbd matches. */
export async function waitForDrbd(node: Node, pattern: RegExp): Promise<void> {
  await waitFor(`DRBD on ${node} shows ${pattern}`, async () =>
    pattern.test(await run(node, 'cat /proc/drbd')),
  );
}

/** Waits until both disks are up to date and the handler's constraint is gone. */
export async function waitForReplication(primary: Node): Promise<void> {
  await waitForDrbd(primary, /cs:Connected ro:Primary\/Secondary ds:UpToDate\/UpToDate C r/);
  await waitFor('there is no fencing constraint', async () => !(await hasFencingConstraint(primary)));
}

export async function hasFencingConstraint(node: Node): Promise<boolean> {
  return (await run(node, 'cibadmin -Q -o constraints')).includes('drbd-fence-by-handler');
}

async function createDevice(): Promise<void> {
  execFileSync('sh', ['-ec', FORMAT_DISKS], { cwd: join(LAB, 'run') });
  await Promise.all(NODES.map((node) => putFile(node, '/etc/drbd.d/r0.res', resourceFile())));
  await runOnNodes(CREATE_DEVICE);
  await run('node1', 'drbdadm -- --clear-bitmap new-current-uuid r0/0');
  await Promise.all(NODES.map((node) => waitForDrbd(node, /ds:UpToDate\/UpToDate/)));
  await runOnNodes('drbdadm down r0');
  progress('the DRBD device is created');
}

/** Returns the example's resource file for the guests, with network timeouts that an emulated CPU can meet. */
function resourceFile(): string {
  return readFileSync(join(ROOT, 'examples/drbd-mariadb/r0.res'), 'utf8')
    .replace('/dev/vg/db', '/dev/vdb')
    .replace('protocol C;', 'protocol C; ping-timeout 50; timeout 90;')
    .replace(/on n(\d) \{ address [\d.]+/g, 'on node$1 { address 10.77.1.$1');
}
