// @module-tag system

import {
  bootCluster,
  FENCING as CRM_FENCING,
  CrmCluster,
  fenceDevice,
  InMemoryWorld,
  primitive,
} from '@holdfast/in-memory-cluster';
import type { AttributeBlock, Clone, Constraint, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const FENCING = [block('o', { 'fencing-enabled': 'true' })];

function block(id: string, values: Record<string, string>): AttributeBlock {
  return { id, rules: [], pairs: Object.entries(values).map(([name, value]) => ({ id: name, name, value })) };
}

function on(node: string, resource = 'web', score = '100'): Constraint {
  return { kind: 'location', id: 'place', resource, node, score, sets: [], rules: [] };
}

/** Returns a settled cluster of three nodes. */
function cluster(
  resources: readonly (Primitive | Clone)[],
  constraints: readonly Constraint[],
): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  world.configure('n1', { resources: [...resources, fenceDevice()], constraints, options: FENCING });
  world.run(5000);
  return world;
}

function requestCleanup(world: InMemoryWorld, resource: string, refresh: boolean): void {
  world.request('n1', { kind: 'cleanup', resource, refresh, origin: 'test' });
}

describe('a refresh', () => {
  test('detects a manually started instance, which a cleanup does not', () => {
    const world = cluster([primitive('web')], [on('n3')]);
    expect(world.where('web')).toEqual(['n3']);
    world.host('n2').active.add('web');
    requestCleanup(world, 'web', false);
    world.run(3000);
    expect(world.where('web')).toEqual(['n2', 'n3']);
    requestCleanup(world, 'web', true);
    world.run(5000);
    expect(world.where('web')).toHaveLength(1);
  });

  test('waits for the probes of all nodes before starting a resource again', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    for (const name of ['n1', 'n2', 'n3']) world.faults.set(`${name} start web`, 1);
    world.configure('n1', { resources: [primitive('web'), fenceDevice()], options: FENCING });
    world.run(5000);
    expect(world.where('web')).toEqual([]);
    world.faults.clear();
    // An operator has started the service manually, on the node that is the last to respond.
    world.host('n2').active.add('web');
    world.pause('n2');
    world.after(400, () => world.resume('n2'));
    let maxActive = 0;
    world.onActive = () => {
      maxActive = Math.max(maxActive, world.where('web').length);
    };
    requestCleanup(world, 'web', true);
    world.run(5000);
    expect([maxActive, world.where('web')]).toEqual([0, ['n2']]);
  });

  test('does not restart a running resource or start one twice during a transition', () => {
    for (let afterMs = 0; afterMs <= 120; afterMs += 12) {
      const world = cluster([primitive('web')], [on('n3')]);
      let maxActive = 0;
      world.onActive = () => {
        maxActive = Math.max(maxActive, world.where('web').length);
      };
      world.configure('n1', {
        resources: [primitive('web'), fenceDevice()],
        constraints: [on('n2', 'web', '300')],
        options: FENCING,
      });
      world.run(afterMs);
      requestCleanup(world, 'web', true);
      world.run(5000);
      expect([afterMs, maxActive, world.where('web')]).toEqual([afterMs, 1, ['n2']]);
      const starts = world.trail.filter((line) => line.endsWith(' start web'));
      expect([afterMs, starts.length]).toEqual([afterMs, 2]);
      // The resource must be monitored on its new node.
      let monitors = 0;
      world.onRun = (host, run) => {
        if (host === 'n2' && run.operation === 'monitor' && run.resource === 'web') monitors++;
      };
      world.run(3000);
      expect([afterMs, monitors > 1]).toEqual([afterMs, true]);
    }
  });

  test('does not disturb a live migration', () => {
    const machine = { ...primitive('vm'), meta: [block('vm-meta', { 'allow-migrate': 'true' })] };
    for (let afterMs = 0; afterMs <= 600; afterMs += 100) {
      const world = cluster([machine], [on('n3', 'vm')]);
      world.slow.set('n3 migrate_to vm', 500);
      const constraints = [on('n2', 'vm', '300')];
      const before = world.trail.length;
      world.configure('n1', { resources: [machine, fenceDevice()], constraints, options: FENCING });
      world.run(afterMs);
      requestCleanup(world, 'vm', true);
      world.run(5000);
      const done = world.trail.slice(before).map((line) => line.split(' ').slice(1).join(' '));
      expect([afterMs, world.where('vm'), done]).toEqual([
        afterMs,
        ['n2'],
        ['n2 migrate_from vm', 'n3 stop vm'],
      ]);
    }
  });

  test('applies to every instance of a unique clone, as does a cleanup', () => {
    const meta = [block('m', { 'globally-unique': 'true', 'clone-max': '2' })];
    const clone: Clone = { kind: 'clone', id: 'all', child: primitive('web'), meta, params: [] };
    const world = cluster([clone], []);
    const [node = ''] = world.where('web:1');
    const failures = () =>
      Object.keys(world.host(node).node?.attributesOf(node) ?? {}).filter((name) => name.startsWith('fail'));
    world.faults.set(`${node} monitor web:1`, 1);
    world.run(1500);
    world.faults.clear();
    world.run(1000);
    expect(failures()).toEqual(['fail-count-web:1#monitor_1000']);
    requestCleanup(world, 'all', false);
    world.run(1000);
    expect(failures()).toEqual([]);
    const probes = new Set<string>();
    world.onRun = (host, { operation, intervalMs, resource }) => {
      if (operation === 'monitor' && intervalMs === 0) probes.add(`${host} ${resource}`);
    };
    requestCleanup(world, 'web', true);
    world.run(1000);
    expect(probes.size).toBe(4);
  });
});

test('a cleanup does not hide the promoted instance of a unique clone from a later leader', () => {
  const child: Primitive = primitive('db');
  const monitor = { id: 'm', name: 'monitor', attributes: { interval: '2s', role: 'Promoted' } };
  const operations = [...child.operations, { ...monitor, params: [], meta: [] }];
  const meta = [block('c', { promotable: 'true', 'globally-unique': 'true', 'clone-max': '3' })];
  const clone: Clone = { kind: 'clone', id: 'all', child: { ...child, operations }, meta, params: [] };
  const world = cluster([clone], []);
  const [instance = ''] = world.host('n2').active;
  const score = { kind: 'attribute', node: 'n2', name: `master-${instance}`, value: '10' } as const;
  world.request('n1', { ...score, lifetime: 'reboot', origin: 'test' });
  world.run(3000);
  world.faults.set(`n2 monitor ${instance}`, 9);
  world.run(2500);
  world.faults.set(`n2 monitor ${instance}`, 8);
  world.run(3000);
  world.kill('n1', false);
  world.run(500);
  world.boot('n1');
  world.run(15_000);
  const owners = () => world.leader()?.node?.inspect().owners.get('db#promoted')?.length;
  expect([owners(), world.leader()?.name]).not.toContain('n1');
  world.request('n2', { kind: 'cleanup', resource: 'all', origin: 'test' });
  expect(world.run(3000, () => owners() !== 1)).toBe(false);
});

describe('a refresh of a promotable clone in maintenance mode', () => {
  function inMaintenance(primary: string): CrmCluster {
    const world = new CrmCluster(CRM_FENCING);
    // The simulated agent has no roles, so an injected exit code 8 stands in for "running promoted".
    world.onRun = (host, { operation }) =>
      operation === 'promote' && world.faults.set(`${host} monitor db`, 8);
    const statements = [
      'primitive db ocf:test:Dummy op monitor interval=1s op monitor interval=900ms role=Promoted',
      'primitive vip ocf:test:Dummy op monitor interval=1s',
      'clone top db meta promotable=true',
      `location first top rule role=Promoted 100: #uname eq ${primary}`,
      'colocation with-primary inf: vip top:Promoted',
      'order after-primary Mandatory: top:promote vip:start',
    ];
    world.load(statements.join('\n'), 5000);
    world.load('clone top db meta promotable=true maintenance=true', 3000);
    world.takeOperations();
    return world;
  }

  test.each([
    ['n1', 'n1'],
    ['n1', 'n2'],
    ['n3', 'n3'],
    ['n3', 'n1'],
  ])('does not disturb the primary on %s or its address while the probe on %s is slow', (primary, slow) => {
    const world = inMaintenance(primary);
    world.slow.set(`${slow} monitor db`, 2000);
    requestCleanup(world, 'top', true);
    world.run(6000);
    expect(world.takeOperations()).toEqual([]);
    expect(world.ownershipRecords()).toContain(`db#promoted@${primary}`);
  });

  test('finds that the primary has died, and that another instance was promoted by hand', () => {
    const world = inMaintenance('n3');
    world.faults.delete('n3 monitor db');
    world.host('n3').active.delete('db');
    world.faults.set('n2 monitor db', 8);
    requestCleanup(world, 'top', true);
    world.run(5000);
    const instances = world.resource('db')?.copies?.map(({ node, role }) => `${role} ${node}`);
    expect([instances?.sort(), world.where('vip')]).toEqual([['Promoted n2', 'Unpromoted n1'], ['n2']]);
  });
});
