// @module-tag system

import {
  bootCluster,
  CrmCluster,
  FENCING,
  InMemoryWorld,
  primitive,
  service,
} from '@holdfast/in-memory-cluster';
import type { AttributeBlock } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function defaults(values: Record<string, string>): AttributeBlock {
  return { id: 'd', rules: [], pairs: Object.entries(values).map(([name, value]) => ({ name, value })) };
}

function cluster(values: Record<string, string>): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const options = [{ id: 'o', rules: [], pairs: [{ name: 'fencing-enabled', value: 'false' }] }];
  world.configure('n1', { resources: [primitive('web')], resourceDefaults: [defaults(values)], options });
  expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  world.run(1500);
  return world;
}

/** Kills the service and makes its start fail on every node, as if a DNS server were down. */
function breakEverywhere(world: InMemoryWorld): void {
  for (const name of NAMES) {
    world.faults.set(`${name} start web`, 5);
    world.host(name).active.delete('web');
  }
}

const starts = (world: InMemoryWorld) =>
  world.trail.filter((line) => line.includes(' start web')).map((line) => Number(line.split(' ')[0]));

describe('a resource that has failed on every node', () => {
  test('is retried with exponential backoff, and runs once the cause is fixed', () => {
    const world = cluster({ 'start-retry-interval': '10s' });
    breakEverywhere(world);
    const sinceMs = world.nowMs;
    world.run(100_000);
    const rounds = starts(world)
      .filter((atMs) => atMs > sinceMs)
      .filter((atMs, at, all) => at === 0 || atMs - (all[at - 1] ?? 0) > 5000)
      .map((atMs) => Math.round((atMs - sinceMs) / 1000));
    // The first attempt is immediate, and the retries follow at intervals of 10, 20 and 40 seconds.
    expect(rounds.map((atS, at) => atS - (rounds[at - 1] ?? 0)).slice(1)).toEqual([10, 20, 40]);
    const status = world.request(world.leader()?.name ?? '', { kind: 'status' });
    expect(JSON.stringify(world.answers.get(status))).toMatch(/next retry in \d+ s/);
    expect(JSON.stringify(world.answers.get(status))).toMatch(/"retry":"next retry in \d+ s/);
    world.faults.clear();
    expect(world.run(81_000, () => world.where('web').length === 1)).toBe(true);
  });

  test('runs within a minute after the end of a long fault', () => {
    const world = cluster({ 'start-retry-interval': '10s' });
    breakEverywhere(world);
    world.run(320_000);
    world.faults.clear();
    expect(world.run(61_000, () => world.where('web').length === 1)).toBe(true);
  });

  test('waits for an operator if start-retry-interval is not set', () => {
    const world = cluster({});
    breakEverywhere(world);
    world.run(5000);
    const before = starts(world).length;
    world.faults.clear();
    world.run(300_000);
    expect(starts(world)).toHaveLength(before);
  });
});

describe('a start retry', () => {
  const DEFAULTS = `${FENCING}\nrsc_defaults resource-stickiness=1 start-retry-interval=10s`;

  /** Returns a cluster in which `web` has failed to start on every node. */
  function broken(text: string, rcCode = 1): CrmCluster {
    const world = new CrmCluster(DEFAULTS);
    for (const name of NAMES) world.faults.set(`${name} start web`, rcCode);
    world.load(`${service('db')}\n${service('web')}\n${text}`, 5000);
    world.takeOperations();
    return world;
  }

  test.each([
    ['a group', 'group g db web', 1],
    ['a group, after "not configured"', 'group g db web', 6],
    ['a group with a preferred node', 'group g db web\nlocation l g 100: n2', 1],
    ['a colocation', 'colocation c inf: web db', 1],
  ])('leaves the healthy part of %s where it is', (_what, text, rcCode) => {
    const world = broken(text, rcCode);
    const [home = ''] = world.where('db');
    world.run(40_000);
    const attempt = [`${home} start web`, `${home} stop web`];
    expect(world.takeOperations()).toEqual([...attempt, ...attempt]);
    expect(world.resource('web')?.reason).toMatch(new RegExp(`next retry in \\d+ s on ${home}\\)`));
    const retried = world.status().failures.filter(({ retryInMs }) => retryInMs !== undefined);
    expect(retried.map(({ node }) => node)).toEqual([home]);
    world.faults.clear();
    world.run(45_000);
    expect(world.takeOperations()).toEqual([`${home} start web`]);
  });

  test.each([
    ['a group', 'group g db web'],
    ['a colocation', 'colocation c inf: web db'],
  ])('moves the healthy part of %s to a repaired node after three failures in place', (_what, text) => {
    const world = broken(text);
    const repaired = NAMES.find((name) => !world.where('db').includes(name)) ?? '';
    world.faults.delete(`${repaired} start web`);
    world.run(75_000);
    expect([world.where('db'), world.where('web')]).toEqual([[repaired], [repaired]]);
  });

  test('interrupts the healthy part of a group for only one further attempt on each node', () => {
    const world = broken('group g db web');
    world.run(75_000);
    expect(world.takeOperations().filter((line) => line.endsWith('start db'))).toHaveLength(2);
    world.run(400_000);
    expect(world.takeOperations().filter((line) => line.endsWith(' db'))).toEqual([]);
  });

  test('fetches a provider that has left the only node of the failed resource', () => {
    const world = new CrmCluster(`${DEFAULTS}\nproperty placement-strategy=utilization`);
    world.load('node n1 utilization cpu=1\nnode n2 utilization cpu=2\nnode n3 utilization cpu=2', 1000);
    world.faults.set('n3 start web', 1);
    const sized = (id: string) => `${service(id)} utilization cpu=1`;
    world.load(
      `${sized('db')}\n${sized('web')}\ncolocation c inf: web db\nlocation l db 100: n2
location m web -inf: n2`,
      5000,
    );
    expect(world.where('db')).toEqual(['n2']);
    world.faults.clear();
    world.run(75_000);
    expect([world.where('db'), world.where('web')]).toEqual([['n3'], ['n3']]);
  });

  test('that succeeds on a node from which a dependent is banned is followed by a move', () => {
    const world = broken(`${service('mail')}\ngroup g db web\ncolocation c inf: mail g
location l mail rule -inf: #uname ne n1`);
    expect(world.where('db')).not.toEqual(['n1']);
    world.faults.clear();
    world.run(10_000);
    expect(world.where('mail')).toEqual(['n1']);
  });

  test("takes its group's address along to the node that has been repaired", () => {
    const address = 'primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.10';
    const world = new CrmCluster(DEFAULTS);
    for (const name of NAMES) world.faults.set(`${name} start web`, 1);
    world.load([address, service('web'), 'group site ip web', 'location home site 100: n1'].join('\n'), 8000);
    const repaired = NAMES.find((name) => !world.where('ip').includes(name)) ?? '';
    world.faults.delete(`${repaired} start web`);
    world.run(45_000);
    expect([world.where('ip'), world.where('web')]).toEqual([[repaired], [repaired]]);
  });

  test('backs off although it takes its address along', () => {
    const address = 'primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.10';
    const world = new CrmCluster(DEFAULTS);
    for (const name of NAMES) world.faults.set(`${name} start web`, 1);
    world.load([address, service('web'), 'group site ip web', 'location home site 100: n1'].join('\n'), 8000);
    world.run(200_000);
    const rounds = starts(world).filter((atMs, at, all) => at === 0 || atMs - (all[at - 1] ?? 0) > 5000);
    const waits = rounds.slice(1).map((atMs, at) => Math.round((atMs - (rounds[at] ?? 0)) / 1000));
    expect(waits).toEqual([10, 20, 40, 60, 60]);
  });

  test('is skipped if it would displace a healthy resource, and the status reports that', () => {
    const world = broken(
      `location l web resource-discovery=exclusive 100: n2
location m web -inf: n1
location n web -inf: n3
location o db 50: n2
colocation c -inf: db web`,
    );
    expect(world.where('db')).toEqual(['n2']);
    world.run(40_000);
    expect(world.takeOperations()).toEqual([]);
    expect(world.resource('web')?.reason).toContain(
      'not retried automatically while it would stop or move db',
    );
    expect(world.status().failures.filter(({ retryInMs }) => retryInMs !== undefined)).toEqual([]);
  });

  test('is not held up by an unrelated, slow resource that is edited all the time', () => {
    const world = new CrmCluster(DEFAULTS);
    for (const name of NAMES) {
      world.faults.set(`${name} start web`, 1);
      for (const operation of ['start', 'stop']) world.slow.set(`${name} ${operation} busy`, 4000);
    }
    world.load(`${service('web')}\n${service('busy')}`);
    world.faults.clear();
    for (let round = 0; round < 8; round++) world.load(service('busy', `params round=${round}`), 2000);
    expect(world.where('web')).toHaveLength(1);
  });

  test('also applies to an instance of a unique clone', () => {
    const world = new CrmCluster(DEFAULTS);
    for (const name of NAMES) world.faults.set(`${name} start web:0`, 1);
    world.load(`${service('web')}\nclone all web meta globally-unique=true clone-max=1`, 5000);
    expect(world.resource('web')?.nodes).toEqual([]);
    world.faults.clear();
    expect(world.run(10_000, () => world.where('web:0').length === 1)).toBe(true);
  });

  test('clears no failures during maintenance, and resumes afterwards', () => {
    const world = broken('group g db web');
    world.maintenance(true);
    world.faults.clear();
    world.run(30_000);
    expect([world.logged('start-retried'), world.status().failures.length]).toEqual([[], 3]);
    world.maintenance(false);
    expect(world.run(15_000, () => world.where('web').length === 1)).toBe(true);
  });
});

describe('a monitor that times out', () => {
  test.each([
    ['is retried once with monitor-retries=1', { 'monitor-retries': '1' }, 0],
    ['counts as failed without monitor-retries', {}, 1],
  ])('%s', (_what, values, restarts) => {
    const world = cluster(values as Record<string, string>);
    const [node = ''] = world.where('web');
    const before = starts(world).length;
    world.late.add(`${node} monitor web`);
    world.run(5000);
    expect(starts(world).length - before).toBe(restarts);
  });
});
