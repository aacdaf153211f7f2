import { PowerCluster } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';
import { DEVICE, EPOCH_MS, ObservedCluster, PAIR, web } from '../../node/test/settings/observed-cluster.ts';

const on = (host: string, parameters: string) => `params 2: rule #uname eq ${host} ${parameters}`;
const BMC = 'primitive power stonith:fence_ipmilan';

/** Cuts the power of a node, and returns the orders that follow, in the form `HOST ACTION ADDRESS`. */
function ordersAfterLoss(cluster: ObservedCluster, node: string, forMs = 8000): string[] {
  cluster.kill(node, true);
  cluster.run(forMs);
  const orders = cluster.fenceCalls.filter(({ action }) => action === 'reboot');
  return [...new Set(orders.map(({ host, action, parameters }) => `${host} ${action} ${parameters.ip}`))];
}

test('each node runs the agent with the parameters that its permanent attributes select', () => {
  const device = `${DEVICE} ip=near params 2: rule site eq west ip=far`;
  const cluster = new ObservedCluster(`node n3 attributes site=west\n${device}\n${web()}`);
  cluster.fenceWorks = false;
  expect(ordersAfterLoss(cluster, 'n2').sort()).toEqual(['n1 reboot near', 'n3 reboot far']);
});

test('a date rule applies once its time has come', () => {
  const from = new Date(EPOCH_MS + 20_000).toISOString();
  const text = `${DEVICE} ip=old params 2: rule date gt "${from}" ip=new\n${web()}`;
  const address = (waitMs: number) => {
    const cluster = new ObservedCluster(text);
    cluster.run(waitMs);
    return ordersAfterLoss(cluster, 'n2')[0]?.split(' ')[2];
  };
  expect([address(0), address(20_000)]).toEqual(['old', 'new']);
});

test.each([
  ['n1', 'n2 reboot bmc1'],
  ['n2', 'n1 reboot bmc2'],
])('in a tie, %s is fenced with the parameters of its peer', (node, order) => {
  const device = `${BMC} ${on('n1', 'ip=bmc2 pcmk_host_list=n2')} ${on('n2', 'ip=bmc1 pcmk_host_list=n1')}`;
  const cluster = new ObservedCluster(`property fencing-timeout=2s\n${device}\n${web()}`, PAIR);
  expect(cluster.status().warnings.join()).not.toContain('is not used');
  expect(ordersAfterLoss(cluster, node)).toEqual([order]);
  const queries = cluster.fenceCalls.filter(({ action }) => action === 'status');
  expect(new Set(queries.map(({ parameters }) => parameters.ip))).toEqual(new Set([order.split(' ')[2]]));
});

test.each([
  ['controls another machine', 'ip=bmc1 pcmk_host_list=n1'],
  ['only asks', 'pcmk_reboot_action=status'],
])('a node on which the device %s confirms nothing', (_, parameters) => {
  const device = `${BMC} params ip=bmc2 pcmk_host_list=n2 ${on('n3', parameters)}\nfencing_topology n2: power`;
  const cluster = new ObservedCluster(`${device}\n${web()}\nlocation first web 200: n2`);
  cluster.fenceReach = new Set(['n3']);
  expect(ordersAfterLoss(cluster, 'n2')).toEqual(['n1 reboot bmc2']);
  expect(cluster.where('web')).toEqual([]);
});

test('a host is switched on again with the parameters of the node that does it', () => {
  const device = `primitive power stonith:fence_power meta provides=power params pcmk_host_list=n1 ${on('n3', 'pcmk_host_list=n2')}`;
  const cluster = new PowerCluster(`${device}\n${web()}`, ['n1', 'n2', 'n3']);
  cluster.losePower('n2');
  cluster.run(8000);
  expect(cluster.orders).toEqual(['n3 off n2', 'n3 on n2']);
});

test('a request unfences a member, but not a lost node that fabric fencing has cut off', () => {
  const cluster = new ObservedCluster('primitive disk stonith:fence_scsi params pcmk_host_list="n1 n2 n3"');
  const unfence = () => {
    cluster.fenceCalls.length = 0;
    const id = cluster.request('n3', { kind: 'fence', node: 'n2', action: 'on', origin: 'test' });
    cluster.run(2000, () => cluster.answers.has(id));
    return [cluster.answers.get(id)?.ok, cluster.fenceCalls.filter(({ action }) => action === 'on').length];
  };
  expect(unfence()).toEqual([true, 1]);
  cluster.isolate('n2');
  cluster.run(4000);
  expect(unfence()).toEqual([false, 0]);
});

test('a request to unfence does not break a tie', () => {
  const cluster = new ObservedCluster(`${DEVICE}\nproperty maintenance-mode=true`, PAIR);
  cluster.cut('n1', 'n2');
  cluster.run(4000);
  const id = cluster.request('n1', { kind: 'fence', node: 'n2', action: 'on', origin: 'test' });
  cluster.run(30_000, () => cluster.answers.has(id));
  expect(cluster.answers.get(id)).toMatchObject({ ok: false, error: { code: 'NO_LEADER' } });
  expect(cluster.fenceRuns).toEqual([]);
});

test('after failed fencing in a tie, the device is checked with its own monitor action and timeout', () => {
  const parameters = 'pcmk_host_list="n1 n2" pcmk_monitor_action=list pcmk_monitor_timeout=45s';
  const cluster = new ObservedCluster(
    `primitive power stonith:fence_test meta provides=power params ${parameters}`,
    ['n1', 'n2'],
  );
  cluster.fenceWorks = false;
  cluster.kill('n2', true);
  cluster.run(200_000);
  expect(cluster.fenceCalls.at(-1)).toMatchObject({ action: 'list', timeoutMs: 45_000 });
});
