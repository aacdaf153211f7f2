import { CrmCluster, FENCING, forecastLoss } from '@holdfast/in-memory-cluster';
import { type StatusReport, warningsOf } from '@holdfast/protocol';
import { drbdStateAttribute } from '@holdfast/replication';
import { expect, test } from 'vitest';

const CONFIGURATION = `${FENCING}
primitive disk ocf:linbit:drbd params drbd_resource=r0
clone disks disk meta promotable=true clone-max=2
location not-n3 disks -inf: n3`;

function setAttribute(cluster: CrmCluster, node: string, name: string, value: string | null): void {
  cluster.request(node, { kind: 'attribute', node, name, value, lifetime: 'reboot', origin: 'test' });
}

/** Publishes the DRBD states of the primary n1 and the secondary n2. */
function publish(cluster: CrmCluster, n1: string, n2: string | null): void {
  setAttribute(cluster, 'n1', drbdStateAttribute('disk'), n1);
  setAttribute(cluster, 'n2', drbdStateAttribute('disk'), n2);
  cluster.run(3000);
}

function healthyCluster(): CrmCluster {
  const cluster = new CrmCluster(CONFIGURATION);
  cluster.forecaster = forecastLoss;
  setAttribute(cluster, 'n1', 'master-disk', '100');
  cluster.run(2000);
  setAttribute(cluster, 'n2', 'master-disk', '10');
  publish(cluster, 'peer-current', 'current,peer-current');
  return cluster;
}

function drbdWarnings(status: StatusReport): string[] {
  return warningsOf(status)
    .filter(({ code }) => code.startsWith('DRBD_'))
    .map(({ code, nodes }) => `${code} ${nodes.join(' ')}`);
}

function unsafeToLose({ forecast }: StatusReport): string[] | undefined {
  return forecast?.filter(({ stops }) => stops.length > 0).map(({ member }) => member);
}

test.each<[string, string | null, string[], string[]]>([
  ['peer-current', 'current,peer-current', [], []],
  ['disconnected', 'disconnected', ['DRBD_DISCONNECTED n1 n2'], ['n1']],
  ['resyncing', 'resyncing,peer-current', ['DRBD_RESYNCING n1 n2'], ['n1']],
  ['disconnected', 'standalone', ['DRBD_STANDALONE n2', 'DRBD_DISCONNECTED n1'], ['n1']],
  ['none', 'diskless,peer-current', ['DRBD_DISK_DEGRADED n2'], ['n1']],
  ['peer-current,unfenced', 'current,peer-current', ['DRBD_UNFENCED n1'], []],
  ['peer-current', 'current,peer-current,unfenced', ['DRBD_UNFENCED n2'], ['n1']],
  ['peer-current', null, ['DRBD_STATE_UNKNOWN n2'], ['n1']],
])(
  'warnings and forecast for a primary that is %s and a secondary that is %s',
  (n1, n2, warnings, unsafe) => {
    const cluster = healthyCluster();
    publish(cluster, n1, n2);
    expect(drbdWarnings(cluster.status())).toEqual(warnings);
    expect(unsafeToLose(cluster.status())).toEqual(unsafe);
  },
);

test('a lost tiebreaker is not reported as the end of replication, and a lost DRBD quorum is an outage', () => {
  const cluster = healthyCluster();
  publish(cluster, 'disconnected,peer-current', 'disconnected,current,peer-current');
  expect(drbdWarnings(cluster.status())).toEqual(['DRBD_DISCONNECTED n1 n2']);
  expect(cluster.status().warnings.join()).not.toContain('not replicated');
  publish(cluster, 'no-quorum,disconnected', 'disconnected');
  expect(cluster.resource('disk')?.suspended).toBe(true);
});

test('every node reports suspended I/O once, until it resumes', () => {
  const cluster = healthyCluster();
  publish(cluster, 'suspended-for-fencing', 'current');
  for (const name of ['n1', 'n2', 'n3']) {
    const status = cluster.host(name).node!.status()!;
    expect(drbdWarnings(status)).toEqual(['DRBD_SUSPENDED n1']);
    expect(status.resources.find(({ id }) => id === 'disk')).toMatchObject({
      suspended: true,
      sinceMs: expect.any(Number),
    });
  }
  publish(cluster, 'peer-current', 'current');
  expect(drbdWarnings(cluster.status())).toEqual([]);
  expect(cluster.resource('disk')?.suspended).toBeUndefined();
});

test('a node without a leader reports its own suspended I/O', () => {
  const cluster = healthyCluster();
  cluster.kill('n2', true);
  cluster.kill('n3', true);
  cluster.run(5000);
  setAttribute(cluster, 'n1', drbdStateAttribute('disk'), 'suspended-for-fencing,disconnected');
  cluster.run(100);
  const status = cluster.host('n1').node!.status()!;
  expect(status.leader).toBeNull();
  expect(drbdWarnings(status)).toEqual(['DRBD_SUSPENDED n1']);
  expect(status.resources.find(({ id }) => id === 'disk')?.suspended).toBe(true);
});
