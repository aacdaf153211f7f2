// @module-tag system

import { CrmCluster, FENCING, NODES } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const monitored = (id: string, interval = '1s') =>
  `primitive ${id} ocf:test:Dummy op monitor interval=${interval}`;
const SITE = `${monitored('vip')}\n${monitored('web')}\ngroup site vip web\nlocation near site 100: n3`;

/** A cluster in which `web` dies some time after each start on the broken nodes. */
class Breakable extends CrmCluster {
  readonly broken = new Set<string>();
  lifetimeMs = 300;

  constructor(text = SITE, nodes = NODES) {
    super(`${FENCING}\nrsc_defaults resource-stickiness=1`, nodes);
    this.onRun = (host, { operation, resource }) => {
      if (operation !== 'start' || resource !== 'web') return;
      this.after(this.lifetimeMs, () => this.broken.has(host) && this.host(host).active.delete('web'));
    };
    this.load(text, 3000);
    this.takeOperations();
  }

  breakOn(...nodes: string[]): this {
    for (const node of nodes) {
      this.broken.add(node);
      this.host(node).active.delete('web');
    }
    return this;
  }

  /** Returns the nodes on which a resource was started since the last call. */
  takeStarts(resource: string): string[] {
    return this.takeOperations().flatMap((line) =>
      line.endsWith(` start ${resource}`) ? line.slice(0, 2) : [],
    );
  }
}

const ANOTHER = [expect.stringMatching(/^n[12]$/)];

describe('a service that keeps failing on one node', () => {
  test('is restarted there once, and then moves with its group', () => {
    const cluster = new Breakable().breakOn('n3');
    cluster.run(3000);
    expect(cluster.takeStarts('web')).toEqual(['n3', ...ANOTHER]);
    expect(cluster.where('vip')).toEqual(cluster.where('web'));
    expect(cluster.status().failures).toMatchObject([{ node: 'n3', failCount: 2, isAvoided: true }]);
  });

  test.each([
    ['any stickiness', `${SITE}\nrsc_defaults resource-stickiness=INFINITY`, 300],
    ['any preference', `${SITE}\nlocation moved site inf: n3`, 300],
    [
      'a monitor that runs only every six minutes',
      `${monitored('web', '360s')}\nlocation near web 100: n3`,
      300,
    ],
    ['runs of two minutes', SITE, 120_000],
    [
      'being an instance',
      `${monitored('web')}\nclone webs web meta clone-max=1\nlocation near webs 100: n3`,
      300,
    ],
  ])('moves despite %s', (_, text, lifetimeMs) => {
    const cluster = Object.assign(new Breakable(text), { lifetimeMs }).breakOn('n3');
    const starts: string[] = [];
    cluster.run(1_300_000, () => starts.push(...cluster.takeStarts('web')) === 2);
    expect(starts).toEqual(['n3', ...ANOTHER]);
  });

  test('moves if its start keeps failing without being fatal', () => {
    const cluster = new Breakable(`${SITE}\nproperty start-failure-is-fatal=false`);
    cluster.faults.set('n3 start web', 1);
    cluster.breakOn('n3').run(3000);
    expect(cluster.takeStarts('web')).toEqual(['n3', ...ANOTHER]);
  });

  test('stays away under a new leader and after a restart of the daemon, and returns after a cleanup', () => {
    const cluster = new Breakable().breakOn('n3');
    cluster.run(3000);
    cluster.broken.clear();
    cluster.takeOperations();
    for (const name of [cluster.leader()?.name ?? '', 'n3']) {
      cluster.kill(name, false);
      cluster.boot(name);
      cluster.run(10_000);
    }
    expect(cluster.takeStarts('web')).not.toContain('n3');
    cluster.submit({ kind: 'cleanup', resource: 'web', origin: 'test' });
    cluster.run(2000);
    expect(cluster.where('web')).toEqual(['n3']);
  });

  test('returns when its failure-timeout has passed', () => {
    const cluster = new Breakable(`${SITE}\nrsc_defaults failure-timeout=20s`).breakOn('n3');
    cluster.run(5000);
    cluster.broken.clear();
    expect(cluster.where('web')).toEqual(ANOTHER);
    cluster.run(25_000);
    expect(cluster.where('web')).toEqual(['n3']);
  });

  test('returns at once if the other node is lost, and is not interrupted when that node is back', () => {
    const cluster = new Breakable(`${SITE}\nlocation never site -inf: n1`).breakOn('n3');
    cluster.run(3000);
    expect(cluster.where('web')).toEqual(['n2']);
    cluster.broken.clear();
    cluster.kill('n2', true);
    expect(cluster.run(4000, () => cluster.where('web').includes('n3'))).toBe(true);
    cluster.takeOperations();
    cluster.boot('n2');
    cluster.run(10_000);
    expect(cluster.takeStarts('web')).toEqual([]);
  });

  test('moves as soon as another node becomes available', () => {
    const cluster = new Breakable(`${SITE}\nlocation only site rule -inf: #uname ne n3`).breakOn('n3');
    cluster.run(40_000);
    cluster.load('location only site -inf: n1', 1500);
    expect(cluster.where('web')).toEqual(['n2']);
  });

  test.each([
    ['its own constraint', 'location only web rule -inf: #uname ne n3'],
    ['that of a member of its group', 'location only vip rule -inf: #uname ne n3'],
    ['migration-threshold=0', 'rsc_defaults migration-threshold=0'],
    ['migration-threshold=INFINITY', 'rsc_defaults migration-threshold=INFINITY'],
  ])('is restarted in place, with a backoff, under %s', (_, text) => {
    const cluster = new Breakable(`${SITE}\n${text}`).breakOn('n3');
    cluster.run(30_000);
    expect(new Set(cluster.takeOperations())).toEqual(new Set(['n3 stop web', 'n3 start web']));
    expect(cluster.resource('web')?.backoff).toMatchObject([{ node: 'n3' }]);
  });
});

test('a service that crashes every six minutes is restarted in place', () => {
  const cluster = Object.assign(new Breakable(), { lifetimeMs: 360_000 }).breakOn('n3');
  cluster.run(370_000);
  expect(cluster.takeStarts('web')).toEqual(['n3', 'n3']);
});

describe('a service that fails on every node', () => {
  test.each([
    ['a preferred node', SITE],
    ['no preference', `${monitored('vip')}\n${monitored('web')}\ngroup site vip web`],
    [
      'no stickiness',
      `${monitored('vip')}\n${monitored('web')}\ngroup site vip web\nrsc_defaults resource-stickiness=0`,
    ],
  ])('tries each once, and then leaves its group alone and backs off (%s)', (_, text) => {
    const cluster = new Breakable(text).breakOn(...NODES);
    cluster.run(15_000);
    expect(cluster.takeStarts('vip').length).toBeLessThanOrEqual(3);
    expect(new Set(cluster.status().failures.map(({ node }) => node))).toEqual(new Set(NODES));
    cluster.run(400_000);
    const later = cluster.takeOperations();
    expect(later.filter((line) => !line.endsWith(' web'))).toEqual([]);
    expect(later.length).toBeLessThan(2 * 15);
    cluster.broken.clear();
    expect(cluster.run(62_000, () => cluster.where('web').length === 1)).toBe(true);
  });

  test('tries the other nodes again in its next outage', () => {
    const cluster = new Breakable().breakOn(...NODES);
    cluster.run(15_000);
    cluster.broken.clear();
    cluster.run(400_000);
    expect(cluster.where('web')).toEqual(['n3']);
    cluster.breakOn('n3').run(3000);
    expect(cluster.where('web')).toEqual(ANOTHER);
  });
});

describe('a node that was repaired without a cleanup', () => {
  type Damage = (cluster: Breakable, node: string) => void;
  const dies: Damage = (cluster, node) => cluster.breakOn(node);
  const cannotStart: Damage = (cluster, node) => {
    cluster.faults.set(`${node} start web`, 1);
    cluster.host(node).active.delete('web');
  };
  const pair = () =>
    new Breakable(
      `${monitored('vip')}\n${monitored('web')}\ngroup site vip web\nrsc_defaults start-retry-interval=10s`,
      ['n1', 'n2'],
    );

  test.each([
    ['could not start', 'cannot start', cannotStart, cannotStart],
    ['could not start', 'dies', cannotStart, dies],
    ['died', 'cannot start', dies, cannotStart],
    ['died', 'dies', dies, dies],
  ])('takes the group back if the service %s there, and now %s on the other', (_a, _b, first, second) => {
    const cluster = pair();
    const [home = ''] = cluster.where('web');
    first(cluster, home);
    cluster.run(20_000);
    cluster.faults.clear();
    cluster.broken.clear();
    const [other = ''] = cluster.where('web');
    expect(other).not.toBe(home);
    second(cluster, other);
    cluster.run(6000);
    expect([cluster.where('vip'), cluster.where('web')]).toEqual([[home], [home]]);
  });

  test.each([cannotStart, dies])('is tried only once if it is still broken (%#)', (second) => {
    const cluster = pair();
    cannotStart(cluster, cluster.where('web')[0] ?? '');
    cluster.run(20_000);
    cluster.takeOperations();
    second(cluster, cluster.where('web')[0] ?? '');
    cluster.run(100_000);
    expect(cluster.takeStarts('vip').length).toBeLessThanOrEqual(2);
  });
});

test('a service without a group that fails everywhere tries the other node at growing intervals', () => {
  const text = `${monitored('web')}\nlocation near web 100: n1\nrsc_defaults start-retry-interval=10s`;
  const cluster = new Breakable(text, ['n1', 'n2']).breakOn('n1', 'n2');
  cluster.run(120_000);
  // Each visit has two starts: at once, and after 10, 20 and 40 s.
  expect(cluster.takeStarts('web').filter((node) => node === 'n2').length).toBeLessThanOrEqual(8);
  cluster.broken.delete('n2');
  cluster.run(100_000);
  expect(cluster.where('web')).toEqual(['n2']);
});
