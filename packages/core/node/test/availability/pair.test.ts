// @module-tag system

import { forecastLoss, service } from '@holdfast/in-memory-cluster';
import { privateAttribute } from '@holdfast/model';
import { FAILING_CHECKS_PREFIX } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { AVAILABLE, FLOATING, FloatingCluster, PAIR, PREFERS_N1, VIP, WEB } from './floating-cluster.ts';

const GROUP = `${VIP}\n${WEB}\ngroup shop vip web ${AVAILABLE}\n${PREFERS_N1}`;

describe('a pair without fencing', () => {
  test('meta guarantee takes effect: the address fails over, and an exclusive resource does not', () => {
    const cluster = new FloatingCluster(`${FLOATING}\n${service('db')}\nlocation db-first db 100: n1`);
    cluster.kill('n1', true);
    expect(cluster.timeUntil('vip', ['n2'])).toBeLessThan(1100);
    cluster.run(30_000);
    expect(cluster.takeChanges()).toEqual(['n2 start vip']);
    expect(cluster.logged('takeover')).toHaveLength(1);
  });

  test.each(PAIR)('fails a group over in order when %s, which runs it, loses power', (lost) => {
    const cluster = new FloatingCluster(GROUP.replace(': n1', `: ${lost}`));
    const other = lost === 'n1' ? 'n2' : 'n1';
    cluster.kill(lost, true);
    cluster.run(20_000);
    expect(cluster.takeChanges()).toEqual([`${other} start vip`, `${other} start web`]);
  });

  test('tells the executor and the agent about the guarantee, whoever orders the start', () => {
    const cluster = new FloatingCluster(`${FLOATING}\nrsc_defaults start-retry-interval=0`);
    const { onRun } = cluster;
    const starts: unknown[] = [];
    cluster.onRun = (host, run) => {
      onRun(host, run);
      if (run.operation === 'start') starts.push(run.attributes);
    };
    cluster.load('location move vip inf: n2');
    cluster.kill('n2', true);
    cluster.run(2000);
    const meta = { CRM_meta_guarantee: 'availability', CRM_meta_start_retry_interval: '0' };
    expect(starts).toMatchObject([meta, { ...meta, CRM_meta_address_probed: 'true' }]);
  });

  test('keeps what the survivor runs, whatever no-quorum-policy and the watchdog say', () => {
    const cluster = new FloatingCluster(
      `${FLOATING}\nproperty no-quorum-policy=stop fencing-watchdog-timeout=5s`,
    );
    cluster.kill('n2', true);
    cluster.run(60_000);
    expect(cluster.takeChanges()).toEqual([]);
    expect(cluster.where('vip')).toEqual(['n1']);
  });

  test('hands the address back to the leader without touching it when the lost node returns', () => {
    const cluster = new FloatingCluster(`${FLOATING}\nrsc_defaults resource-stickiness=1000`);
    cluster.kill('n1', true);
    cluster.run(10_000);
    cluster.takeChanges();
    cluster.boot('n1');
    cluster.run(20_000);
    expect(cluster.takeChanges()).toEqual(['n1 start web']);
    expect(cluster.resource('vip')).toMatchObject({ nodes: ['n2'], managed: true });
    cluster.load('location move vip inf: n1');
    expect(cluster.takeChanges()).toEqual(['n2 stop vip', 'n1 start vip']);
    expect(cluster.logged('overlap')).toEqual([]);
  });

  test.each([
    ['the cluster link is cut', (cluster: FloatingCluster) => cluster.cut('n1', 'n2')],
    ['only the daemon of the holder has died', (cluster: FloatingCluster) => cluster.kill('n1', false)],
  ])('takes nothing over while %s, but does once the address falls silent', (_, cause) => {
    const cluster = new FloatingCluster(FLOATING);
    cause(cluster);
    cluster.run(30_000);
    expect(cluster.takeChanges()).toEqual([]);
    expect(cluster.logged('takeover-withheld')).toHaveLength(1);
    cluster.kill('n1', true);
    expect(cluster.timeUntil('vip', ['n2'])).toBeLessThan(600);
  });

  test('does not take a failed probe for the end of an address that has just answered', () => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.cut('n1', 'n2');
    cluster.run(5000);
    cluster.probeError = 1;
    cluster.run(800);
    cluster.probeError = undefined;
    cluster.run(5000);
    expect(cluster.takeChanges()).toEqual([]);
  });

  test('takes over with a warning if it cannot ask for the address', () => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.probeError = 1;
    cluster.kill('n1', true);
    expect(cluster.timeUntil('vip', ['n2'])).toBeLessThan(1100);
    expect(cluster.logged('address-probe-failed')).toHaveLength(1);
  });

  test.each(PAIR)('keeps one holder after %s was partitioned, which announces the address again', (name) => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.partition(name);
    cluster.run(20_000);
    expect(cluster.where('vip')).toEqual(PAIR);
    cluster.takeChanges();
    cluster.heal();
    expect(cluster.timeUntil('vip', ['n1'])).toBeLessThan(100);
    const before = cluster.announced.length;
    cluster.run(20_000);
    expect(cluster.announced.slice(before)).toEqual(['n1']);
    expect(cluster.takeChanges()).toEqual(['n2 stop vip']);
    expect(cluster.logged('overlap')).toEqual([expect.stringContaining('vip ran on n1 and n2')]);
    expect(cluster.ownershipRecords()).toEqual(['vip@n1', 'web@n1', 'web@n2']);
  });

  test('sees no overlap in an address that was lost while the daemon of its holder was down', () => {
    const cluster = new FloatingCluster(`${FLOATING}\nrsc_defaults resource-stickiness=1000`);
    cluster.kill('n1', false);
    cluster.host('n1').active.delete('vip');
    cluster.run(5000);
    cluster.takeChanges();
    cluster.slow.set('n1 monitor vip', 500);
    cluster.boot('n1');
    cluster.run(10_000);
    expect(cluster.logged('overlap')).toEqual([]);
    expect(cluster.takeChanges().filter((line) => line.startsWith('n2'))).toEqual([]);
  });

  test('moves the address away from a dead server while nothing can be committed', () => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.decode = (_, envelope) => ({
      ...envelope,
      parts: envelope.parts.filter(
        (part) => part.kind !== 'consensus' || (part.body as { type: string }).type !== 'append-reply',
      ),
    });
    cluster.faults.set('n1 start web', 1);
    cluster.host('n1').active.delete('web');
    expect(cluster.timeUntil('vip', ['n2'])).toBeLessThan(3000);
    cluster.takeChanges();
    cluster.decode = (_, envelope) => envelope;
    cluster.run(10_000);
    expect(cluster.takeChanges().filter((line) => line.endsWith('vip'))).toEqual([]);
  });

  test('keeps one holder after a pause', () => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.pause('n1');
    cluster.run(3000);
    expect(cluster.where('vip')).toEqual(PAIR);
    cluster.resume('n1');
    cluster.run(20_000);
    expect(cluster.takeChanges()).toEqual(['n2 start vip', 'n2 stop vip']);
    expect(cluster.announced).toContain('n1');
  });

  test.each([
    ['a power loss', (cluster: FloatingCluster) => PAIR.map((name) => cluster.kill(name, true))],
    ['clean shutdowns', (cluster: FloatingCluster) => ['n2', 'n1'].map((name) => cluster.stopDaemon(name))],
  ])('starts on a node that boots alone after %s, once it has tried to reach its peer', (_, stop) => {
    const cluster = new FloatingCluster(`${FLOATING}\n${service('db')}`);
    stop(cluster);
    cluster.takeChanges();
    cluster.boot('n2');
    cluster.run(4900);
    expect(cluster.takeChanges()).toEqual([]);
    expect(cluster.timeUntil('vip', ['n2'])).toBeLessThan(400);
    cluster.run(10_000);
    expect(cluster.takeChanges()).toEqual(['n2 start web', 'n2 start vip']);
    const reports = cluster.host('n2').node?.status()?.resources ?? [];
    expect(reports.map(({ id, role, nodes }) => `${id} ${role} ${nodes}`).sort()).toEqual([
      'db Unknown ',
      'vip Started n2',
      'web Started n2',
    ]);
  });

  test('adopts what it runs when its daemon restarts alone from a snapshot', () => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.restartFromSnapshot(['n1'], () => cluster.kill('n2', true));
    cluster.run(5000);
    expect(cluster.takeChanges()).toEqual([]);
    cluster.host('n1').active.delete('vip');
    expect(cluster.timeUntil('vip', ['n1'])).toBeLessThan(2000);
  });

  test('stops its resources and exits when it is shut down alone', () => {
    const cluster = new FloatingCluster(GROUP);
    cluster.kill('n2', true);
    cluster.run(5000);
    cluster.stopDaemon('n1');
    expect(cluster.takeChanges()).toEqual(['n1 stop web', 'n1 stop vip']);
  });
});

describe('a node without contact', () => {
  test.each([FLOATING, GROUP])('gives up the address when its server cannot be restarted', (text) => {
    const cluster = new FloatingCluster(text);
    cluster.cut('n1', 'n2');
    cluster.run(5000);
    cluster.faults.set('n1 start web', 1);
    cluster.host('n1').active.delete('web');
    expect(cluster.timeUntil('vip', ['n2'])).toBeLessThan(2000);
    cluster.faults.delete('n1 start web');
    cluster.takeChanges();
    cluster.run(60_000);
    expect(cluster.takeChanges().filter((line) => line.endsWith('vip'))).toEqual([]);
  });

  test('retries a failed start at growing intervals, and recovers', () => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.faults.set('n2 start vip', 1);
    cluster.kill('n1', true);
    cluster.run(60_000);
    expect(cluster.takeChanges().filter((line) => line === 'n2 start vip')).toHaveLength(6);
    cluster.faults.delete('n2 start vip');
    expect(cluster.timeUntil('vip', ['n2'], 31_000)).toBeLessThan(31_000);
  });

  test('retries a service that has reached its threshold, and keeps an optional order', () => {
    const meta = `${AVAILABLE} migration-threshold=1 failure-timeout=10s`;
    const optional = FLOATING.replace('Mandatory', 'Optional').replace(`web ${AVAILABLE}`, `web ${meta}`);
    const cluster = new FloatingCluster(optional);
    for (const name of PAIR) cluster.kill(name, true);
    cluster.slow.set('n2 start web', 2000);
    cluster.boot('n2');
    expect(cluster.timeUntil('vip', ['n2'])).toBeGreaterThan(2000);
    cluster.host('n2').active.delete('web');
    expect(cluster.timeUntil('vip', [])).toBeLessThan(1500);
    expect(cluster.timeUntil('vip', ['n2'])).toBeLessThan(5000);
  });

  test('restarts a service that keeps crashing at growing intervals', () => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.kill('n2', true);
    cluster.onActive = (id) => id === 'web' && cluster.host('n1').active.delete(id);
    cluster.host('n1').active.delete('web');
    cluster.run(20_000);
    const starts = cluster.takeChanges().filter((line) => line === 'n1 start web');
    // Three restarts do not wait, and the next ones wait for 1, 2 and 4 seconds, as they do with a leader.
    expect(starts).toHaveLength(6);
  });

  test('reports its own failing check', () => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.kill('n2', true);
    cluster.run(3000);
    const name = privateAttribute(`${FAILING_CHECKS_PREFIX}tracker`);
    cluster.request('n1', {
      kind: 'attribute',
      node: 'n1',
      name,
      value: 'nginx',
      lifetime: 'reboot',
      origin: 'test',
    });
    cluster.run(100);
    expect(cluster.host('n1').node?.status()?.warnings).toContainEqual(
      expect.stringContaining('failing on n1: nginx'),
    );
  });

  test('follows a rule on an attribute that a local check sets', () => {
    const cluster = new FloatingCluster(`${FLOATING}\nlocation sick vip rule -inf: check eq failed`);
    cluster.cut('n1', 'n2');
    cluster.run(5000);
    cluster.request('n1', {
      kind: 'attribute',
      node: 'n1',
      name: 'check',
      value: 'failed',
      lifetime: 'reboot',
      origin: 'test',
    });
    expect(cluster.timeUntil('vip', ['n2'])).toBeLessThan(1000);
  });

  test.each([
    ['the cluster is in maintenance', 'property maintenance-mode=true'],
    ['the holder is in maintenance', 'node n1 attributes maintenance=on'],
    ['it is in maintenance', 'node n2 attributes maintenance=on'],
    ['it is in standby', 'node n2 attributes standby=on'],
    ['it is banned', 'location never vip -inf: n2'],
    ['the resource is unmanaged', `${VIP} ${AVAILABLE} is-managed=false`],
    ['the resource is disabled', `${VIP} ${AVAILABLE} target-role=Stopped`],
  ])('takes nothing over if %s', (_, change) => {
    const cluster = new FloatingCluster(FLOATING);
    cluster.load(change);
    cluster.takeChanges();
    cluster.kill('n1', true);
    cluster.run(20_000);
    expect(cluster.takeChanges()).toEqual([]);
  });
});

describe('the last node', () => {
  function withFirstDrained(configuration: string): FloatingCluster {
    const cluster = new FloatingCluster(configuration);
    // The drain needs a forecast, which is computed after the next change.
    cluster.forecaster = forecastLoss;
    cluster.load('location second vip 1: n2', 5000);
    for (let round = 0; round < 10; round++) {
      cluster.request('n1', {
        kind: 'drain',
        step: 'acquire',
        id: 'one',
        timeoutMs: 600_000,
        origin: 'test',
      });
      cluster.run(500);
    }
    expect(cluster.where('vip')).toEqual(['n2']);
    return cluster;
  }

  test('is forecast to take over during its drain', () => {
    const cluster = withFirstDrained(FLOATING);
    cluster.run(5000);
    const { forecast } = cluster.leader()?.node?.status() ?? {};
    expect(forecast?.find(({ member }) => member === 'n2')?.stops).toEqual([]);
  });

  test('serves during its drain with quorum too, but starts no exclusive resource', () => {
    const cluster = withFirstDrained(`${FLOATING}\nprimitive job ocf:heartbeat:Dummy`);
    cluster.stopDaemon('n2');
    cluster.run(20_000);
    expect([cluster.where('vip'), cluster.where('job')]).toEqual([['n1'], []]);
    cluster.boot('n2');
    cluster.run(30_000);
    expect([cluster.where('vip'), cluster.where('job')]).toEqual([['n2'], ['n2']]);
  });

  test('serves although it is drained, and hands the address over when its peer returns', () => {
    const cluster = withFirstDrained(FLOATING);
    cluster.kill('n2', true);
    expect(cluster.timeUntil('vip', ['n1'])).toBeLessThan(2000);
    cluster.boot('n2');
    expect(cluster.timeUntil('vip', ['n2'], 30_000)).toBeLessThan(30_000);
  });

  test('is the only one to give way when it is drained and meets the holder again', () => {
    const cluster = withFirstDrained(FLOATING);
    cluster.run(5000);
    cluster.partition('n2');
    cluster.run(4000);
    expect(cluster.where('vip')).toEqual(PAIR);
    cluster.takeChanges();
    cluster.heal();
    cluster.run(10_000);
    expect(cluster.takeChanges().filter((line) => line.endsWith(' vip'))).toEqual(['n1 stop vip']);
  });

  test.each([
    ['ignores a rule on the attribute of an exclusive clone', 'pingd', ['n2']],
    ['obeys a rule on any other missing attribute', 'frontend', []],
  ])('%s when it boots alone', (_, attribute, holders) => {
    const cluster = new FloatingCluster(`${VIP} ${AVAILABLE}
primitive ping ocf:pacemaker:ping params host_list=192.0.2.1
clone pings ping
location connected vip rule -inf: not_defined ${attribute} or ${attribute} lte 0`);
    for (const name of PAIR) cluster.kill(name, true);
    cluster.boot('n2');
    cluster.run(10_000);
    expect(cluster.where('vip')).toEqual(holders);
  });
});

test('a node that needs seconds to connect does not start a resource that was deleted meanwhile', () => {
  const cluster = new FloatingCluster(`${WEB} ${AVAILABLE}`);
  cluster.stopDaemon('n2');
  cluster.edit((draft) => draft.delete(['web']));
  cluster.takeChanges();
  cluster.isolate('n2');
  cluster.boot('n2');
  cluster.run(3000);
  cluster.heal();
  cluster.run(10_000);
  expect(cluster.takeChanges()).toEqual([]);
});
