// @module-tag system

import {
  bootCluster,
  CrmCluster,
  fenceDevice,
  InMemoryWorld,
  joinNode,
  primitive,
  service,
} from '@holdfast/in-memory-cluster';
import type { ApiRequest, StatusReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';

const THREE = ['n1', 'n2', 'n3'];

function submit(world: InMemoryWorld, request: ApiRequest) {
  const id = world.request(world.leader()!.name, request);
  world.run(3000, () => world.answers.has(id));
  return world.answers.get(id)!;
}

const change = (world: InMemoryWorld, attributes: Record<string, string>) =>
  submit(world, { kind: 'siteTicket', id: 'main', change: attributes, origin: 'test' });
const statusOf = (world: InMemoryWorld) =>
  (submit(world, { kind: 'status' }) as { value: StatusReport }).value;
const starts = (world: InMemoryWorld) => world.trail.filter((line) => line.endsWith('start db')).length;
const inSeconds = (world: InMemoryWorld, seconds: number) =>
  String(1_900_000_000 + Math.ceil(world.nowMs / 1000) + seconds);

/**
 * Returns a site where `db` needs a granted ticket and runs on the last node, with `vip` colocated and `app` ordered.
 */
function site(names: readonly string[], lossPolicy = 'stop'): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, names);
  world.configure('n1', {
    resources: [fenceDevice(), primitive('db'), primitive('vip'), primitive('app')],
    constraints: [
      { kind: 'ticket', id: 'needs', ticket: 'main', resource: 'db', lossPolicy, sets: [] },
      {
        kind: 'location',
        id: 'home',
        resource: 'db',
        node: names.at(-1)!,
        score: '100',
        sets: [],
        rules: [],
      },
      { kind: 'colocation', id: 'with', resource: 'vip', withResource: 'db', score: 'INFINITY', sets: [] },
      { kind: 'order', id: 'after', first: 'db', then: 'app', sets: [] },
    ],
  });
  world.run(1000);
  change(world, { granted: 'true' });
  world.run(3000);
  expect(world.where('db')).toEqual([names.at(-1)]);
  return world;
}

function powerCycle(world: InMemoryWorld, names: readonly string[], downMs: number): void {
  for (const name of names) world.kill(name, true);
  world.run(downMs);
  for (const name of names) world.boot(name);
  world.run(8000);
}

test.each([[['n1']], [['n1', 'n2']], [THREE]])(
  'a power cut of %j revokes the ticket before anything starts',
  (names) => {
    const world = site(names);
    powerCycle(world, names, 500);
    expect(starts(world)).toBe(1);
    const { tickets, resources, warnings } = statusOf(world);
    expect(tickets).toEqual([{ id: 'main', granted: false, standby: false, lapsed: 'outage', usedBy: [] }]);
    expect(resources.some(({ awaitsTicket }) => awaitsTicket !== undefined)).toBe(false);
    expect(warnings.join()).toContain('holdfast ticket grant main --force');
    change(world, { granted: 'true' });
    world.run(2000);
    expect(world.where('db')).toHaveLength(1);
    expect(statusOf(world).warnings.join()).not.toContain('Ticket');
  },
);

test('stopping the whole cluster revokes the ticket, even if the first leader afterwards is lost at once', () => {
  const world = site(THREE);
  submit(world, { kind: 'stopAll', origin: 'test' });
  expect(world.run(30_000, () => THREE.every((name) => !world.host(name).node))).toBe(true);
  for (const name of THREE) world.boot(name);
  world.run(10_000, () => world.leader() !== undefined);
  powerCycle(world, [world.leader()!.name], 10);
  expect(starts(world)).toBe(1);
  expect(statusOf(world).tickets).toMatchObject([{ granted: false }]);
});

test('a witness that stays up during a power cut does not keep the ticket granted', () => {
  const world = site(['n1', 'n2']);
  joinNode(world, 'n1', 'w', ['n1', 'n2', 'w'], 'peer-w', true);
  world.run(3000);
  powerCycle(world, ['n1', 'n2'], 3000);
  expect(starts(world)).toBe(1);
});

test.each([[['n1', 'n2']], [THREE]])('a rolling restart of %j keeps the ticket granted', (names) => {
  const world = site(names);
  for (const name of names) powerCycle(world, [name], 200);
  expect(world.where('db')).toHaveLength(1);
  expect(statusOf(world).tickets).toMatchObject([{ granted: true, usedBy: ['db'] }]);
});

test.each([
  { down: ['n2', 'n3'], downMs: 5000, granted: true },
  { down: ['n2', 'n3'], downMs: 130_000, granted: false },
  { down: ['n1', 'n2'], downMs: 130_000, granted: true },
])(
  'one node stays up while $down are down for $downMs ms: granted is $granted',
  ({ down, downMs, granted }) => {
    const world = site(THREE);
    powerCycle(world, down, downMs);
    expect(statusOf(world).tickets).toMatchObject([{ granted }]);
    expect(world.where('db')).toHaveLength(granted ? 1 : 0);
  },
);

test('restarting all daemons in maintenance revokes the ticket without stopping or fencing anything', () => {
  const world = site(THREE, 'fence');
  world.configure('n1', {
    options: [{ id: 'o', rules: [], pairs: [{ id: 'm', name: 'maintenance-mode', value: 'true' }] }],
  });
  world.run(1000);
  for (const name of THREE) world.kill(name, false);
  for (const name of THREE) world.boot(name);
  world.run(8000);
  expect(statusOf(world).tickets).toMatchObject([{ granted: false, usedBy: ['db', 'vip', 'app'] }]);
  expect({ db: world.where('db'), fenced: world.fenceRuns }).toEqual({ db: ['n3'], fenced: [] });
});

test('a ticket grant expires by time alone, unless it is renewed', () => {
  const world = site(THREE);
  change(world, { expires: inSeconds(world, 10) });
  world.run(8000);
  change(world, { expires: inSeconds(world, 10) });
  world.run(9000);
  expect(world.where('db')).toEqual(['n3']);
  world.run(2500);
  expect(world.where('db')).toEqual([]);
  expect(statusOf(world).tickets).toMatchObject([{ granted: false, lapsed: 'expiry' }]);
  expect(change(world, { granted: 'true', expires: inSeconds(world, -5) }).ok).toBe(false);
  expect(change(world, { expires: 'tomorrow' }).ok).toBe(false);
  change(world, { granted: 'true' });
  world.run(7000);
  expect(world.where('db')).toEqual(['n3']);
});

test.each([{ standby: 'true' }, { granted: 'false' }])(
  "after %j, the ticket's dependents are reported as intentionally stopped",
  (attributes) => {
    const world = site(THREE);
    change(world, attributes);
    world.run(2000);
    const waiting = statusOf(world).resources.filter(({ awaitsTicket }) => awaitsTicket === 'main');
    expect(waiting.map(({ id, sinceMs }) => [id, sinceMs])).toEqual([
      ['db', undefined],
      ['vip', undefined],
      ['app', undefined],
    ]);
  },
);

test('a ticket is in use while a lost node may still be running its resource', () => {
  const world = site(THREE);
  world.fenceWorks = false;
  world.isolate('n3');
  world.run(5000);
  change(world, { granted: 'false' });
  world.run(5000);
  expect(statusOf(world).tickets).toMatchObject([{ granted: false, usedBy: ['db', 'vip'] }]);
});

test('a service that was left running in maintenance does not keep the ticket through a power cut', () => {
  const world = site(['n1', 'n2']);
  submit(world, {
    kind: 'attribute',
    node: 'n2',
    name: 'maintenance',
    value: 'true',
    lifetime: 'forever',
    origin: 'test',
  });
  world.feed(world.host('n2'), { kind: 'shutdown', timeoutMs: 10_000 });
  world.run(3000);
  expect([world.host('n2').node, world.where('db')]).toEqual([null, ['n2']]);
  powerCycle(world, ['n1', 'n2'], 500);
  expect(statusOf(world).tickets).toMatchObject([{ id: 'main', granted: false }]);
});

test.each([
  ['', []],
  ['tag all db vm', []],
  ['order last Mandatory: db vm', ['n3']],
  ['tag guests vm\norder last Mandatory: ( db ) guests', ['n3']],
])(
  'after its ticket has expired, a service waits only for the local stops ordered with it (%j)',
  (order, nodes) => {
    const on = (id: string, node: string, meta = '') =>
      `${service(id, `${meta} op stop timeout=5min`)}\nlocation ${id}-home ${id} 100: ${node}\n`;
    const constraints = `order after Mandatory: db app\nrsc_ticket needs main: db loss-policy=stop\n${order}`;
    const world = new CrmCluster(on('db', 'n3') + on('vm', 'n3') + on('app', 'n1') + constraints);
    change(world, { granted: 'true', expires: inSeconds(world, 10) });
    world.slow.set('n1 stop app', 200_000).set('n3 stop vm', 200_000);
    world.run(2000);
    world.load(on('vm', 'n3', 'meta target-role=Stopped'));
    expect(world.where('db')).toEqual(['n3']);
    world.run(15_000);
    expect(world.where('db')).toEqual(nodes);
  },
);

test('after its ticket has expired, a service does not wait for its own hanging monitor', () => {
  const world = new CrmCluster(`${service('db', 'op monitor interval=1s timeout=5min')}
${service('app', 'op stop timeout=5min')}\nlocation db-home db 100: n3\nlocation app-home app 100: n1
order after Mandatory: db app\nrsc_ticket needs main: db loss-policy=stop`);
  change(world, { granted: 'true', expires: inSeconds(world, 10) });
  world.run(2000);
  expect(world.where('db')).toEqual(['n3']);
  // The leader's own stop of db waits for that of app.
  world.slow.set('n1 stop app', 200_000).set('n3 monitor db', 200_000);
  world.run(17_000);
  expect(world.where('db')).toEqual([]);
});
