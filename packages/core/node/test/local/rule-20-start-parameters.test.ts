// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { changeToJson, type Primitive } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { describe, expect, test } from 'vitest';
import { policyAnswer } from '../../src/index.ts';

const NAMES = ['n1', 'n2', 'n3'];

/** Returns a virtual IP whose agent identifies it by the parameter `at` alone. */
function address(id: string, at: string, more: Partial<Primitive> = {}): Primitive {
  const pairs = [{ id: `${id}-at`, name: 'at', value: at }];
  return { ...primitive(id), params: [{ id: `${id}-params`, rules: [], pairs }], ...more };
}

/**
 * Creates `renamed` with a further parameter that a rule removes on every node, so the leader does not recognize the
 * rename. Only the node on which both are active detects that they are the same service.
 */
function putDisguised(at: string) {
  const own = address('renamed', at);
  const expressions = [{ kind: 'attribute', attribute: '#uname', operation: 'defined' }] as const;
  const params: Primitive['params'] = [
    { id: 'unset', rules: [{ kind: 'rule', expressions }], pairs: [{ name: 'extra', value: '#default' }] },
    { id: 'set', rules: [], pairs: [{ name: 'extra', value: '1' }] },
    ...own.params,
  ];
  return [{ kind: 'put', entity: { kind: 'resource', value: { ...own, params } } }] as const;
}

function cluster(): InMemoryWorld {
  const world = new InMemoryWorld();
  world.byParameter = true;
  world.policy = (input) => policyAnswer(computeTransition(input));
  bootCluster(world, NAMES);
  return world;
}

function running(at = 'a'): { world: InMemoryWorld; where: string; other: string } {
  const world = cluster();
  world.configure('n1', { resources: [fenceDevice(), address('vip', at)] });
  expect(world.run(8000, () => world.where(`Dummy ${at}`).length === 1)).toBe(true);
  world.run(2000);
  const [where = ''] = world.where(`Dummy ${at}`);
  return { world, where, other: NAMES.find((name) => name !== where) ?? '' };
}

function remove(world: InMemoryWorld, through: string, ...ids: string[]): void {
  const operations = ids.map((id) => ({ kind: 'delete' as const, entityKind: 'resource' as const, id }));
  const change = changeToJson({ operations });
  const request = world.request(through, { kind: 'change', change, origin: 'test' });
  world.run(1000, () => world.answers.has(request));
  expect(world.answers.get(request)?.ok).toBe(true);
}

/** Returns the services that are active on any host. */
function everything(world: InMemoryWorld): string[] {
  return [...world.hosts.values()].flatMap(({ active }) => [...active]).sort();
}

function boots(world: InMemoryWorld): number[] {
  return [...world.hosts.values()].map((host) => host.boots);
}

describe('an instance is stopped with the parameters that it was started with', () => {
  test('after its parameters have changed', () => {
    const { world } = running();
    world.configure('n1', { resources: [address('vip', 'b')] });
    world.run(10_000);
    expect(everything(world)).toEqual(['Dummy b']);
  });

  test('after it was deleted', () => {
    const { world } = running();
    remove(world, 'n1', 'vip');
    world.run(10_000);
    expect(everything(world)).toEqual([]);
    expect(boots(world)).toEqual([1, 1, 1]);
  });

  test('after its agent was changed', () => {
    const { world } = running();
    world.configure('n1', { resources: [address('vip', 'a', { type: 'Other' })] });
    world.run(10_000);
    expect(everything(world)).toEqual(['Other a']);
  });

  test.each([
    [
      'changed',
      (world: InMemoryWorld, at: string) => void world.configure(at, { resources: [address('vip', 'b')] }),
      ['Dummy b'],
    ],
    ['deleted', (world: InMemoryWorld, at: string) => remove(world, at, 'vip'), []],
    [
      'given another agent',
      (world: InMemoryWorld, at: string) =>
        void world.configure(at, { resources: [address('vip', 'a', { type: 'Other' })] }),
      ['Other a'],
    ],
  ])('when it is %s while its daemon is down', (_, change, left) => {
    const { world, where, other } = running();
    world.kill(where, false);
    change(world, other);
    world.run(300);
    world.boot(where);
    world.run(20_000);
    expect(everything(world)).toEqual(left);
    expect(boots(world)).toEqual([1, 1, 1]);
  });

  test('when a cleanup erases its history just as it is deleted', () => {
    const { world } = running();
    world.request('n1', { kind: 'cleanup', origin: 'test' });
    remove(world, 'n1', 'vip');
    world.run(10_000);
    expect(everything(world)).toEqual([]);
  });

  test('after a leader change', () => {
    const { world } = running();
    const leader = world.leader()?.name ?? '';
    const other = NAMES.find((name) => name !== leader) ?? '';
    world.configure(other, { resources: [address('vip', 'b')] });
    world.run(30);
    world.kill(leader, false);
    world.run(500);
    world.boot(leader);
    world.run(20_000);
    expect(everything(world)).toEqual(['Dummy b']);
  });

  test('and with its original stop timeout, even after it was deleted', () => {
    const world = cluster();
    const stop = {
      id: 'vip-stop',
      name: 'stop',
      attributes: { interval: '0', timeout: '300s' },
      params: [],
      meta: [],
    };
    const { operations } = primitive('vip');
    const vip = address('vip', 'a', { operations: [...operations, stop] });
    world.configure('n1', { resources: [fenceDevice(), vip] });
    world.run(8000, () => world.where('Dummy a').length === 1);
    world.run(2000);
    const [where = ''] = world.where('Dummy a');
    world.slow.set(`${where} stop vip`, 200_000);
    remove(world, 'n1', 'vip');
    world.run(220_000);
    expect(everything(world)).toEqual([]);
    expect(boots(world)).toEqual([1, 1, 1]);
  });
});

describe('a resource that is deleted while it is running', () => {
  /** Returns the service events from position `from` of the trail, without times and hosts. */
  const since = (world: InMemoryWorld, from: number) =>
    world.trail.slice(from).map((line) => line.split(' ').slice(2).join(' '));

  function site(): InMemoryWorld {
    const { world } = running();
    const members = ['fs', 'db', 'ip'].map((id) => address(id, id));
    world.configure('n1', { resources: [{ kind: 'group', id: 'site', meta: [], params: [], members }] });
    expect(world.run(10_000, () => world.where('Dummy ip').length === 1)).toBe(true);
    world.run(2000);
    return world;
  }

  test('stops in reverse group order', () => {
    const world = site();
    const from = world.trail.length;
    remove(world, 'n1', 'site');
    world.run(10_000);
    expect(since(world, from)).toEqual(['stop ip', 'stop db', 'stop fs']);
  });

  test('stops after its dependents, which then restart without it', () => {
    const world = site();
    const from = world.trail.length;
    const members = ['fs', 'ip'].map((id) => address(id, id));
    world.configure('n1', { resources: [{ kind: 'group', id: 'site', meta: [], params: [], members }] });
    world.run(10_000);
    expect(since(world, from)).toEqual(['stop ip', 'stop db', 'start ip']);
  });

  test('is shown in the status until it has stopped', () => {
    const { world, where } = running();
    world.slow.set(`${where} stop vip`, 5000);
    remove(world, 'n1', 'vip');
    world.run(3000);
    const of = () =>
      world
        .leader()
        ?.node?.status()
        ?.resources.find(({ id }) => id === 'vip');
    expect(of()).toMatchObject({ removed: true, role: 'Stopping', nodes: [where] });
    world.run(5000);
    expect(of()).toBeUndefined();
  });

  test('stops before the same service starts under another name, even on another node', () => {
    const { world, where, other } = running();
    const prefers = { kind: 'location', id: 'there', resource: 'moved', node: other, score: '100' } as const;
    const change = changeToJson({
      operations: [
        { kind: 'delete', entityKind: 'resource', id: 'vip' },
        { kind: 'put', entity: { kind: 'resource', value: address('moved', 'a') } },
        { kind: 'put', entity: { kind: 'constraint', value: { ...prefers, sets: [], rules: [] } } },
      ],
    });
    let maxActive = 0;
    world.onActive = () => {
      maxActive = Math.max(maxActive, world.where('Dummy a').length);
    };
    world.slow.set(`${where} stop vip`, 3000);
    world.request('n1', { kind: 'change', change, origin: 'test' });
    world.run(15_000);
    expect([maxActive, world.where('Dummy a')]).toEqual([1, [other]]);
  });
});

test('a renamed resource ends up running once, even if a probe under its new name finds the old instance', () => {
  const { world, where } = running();
  const change = changeToJson({
    operations: [
      { kind: 'delete', entityKind: 'resource', id: 'vip' },
      { kind: 'put', entity: { kind: 'resource', value: address('renamed', 'a', { operations: [] }) } },
    ],
  });
  world.slow.set(`${where} stop vip`, 1000);
  world.request('n1', { kind: 'change', change, origin: 'test' });
  world.run(15_000);
  expect(everything(world)).toEqual(['Dummy a']);
  expect(boots(world)).toEqual([1, 1, 1]);
});

// Regression test: the monitor under the new name finished after the stop under the old name, and counted as a failure.
test('a renamed resource does not fail if it is monitored while its old name is being stopped', () => {
  const { world, where } = running('5');
  const change = changeToJson({
    operations: [{ kind: 'delete', entityKind: 'resource', id: 'vip' }, ...putDisguised('5')],
  });
  world.slow.set(`${where} stop vip`, 1000);
  world.slow.set(`${where} monitor renamed`, 700);
  world.request('n1', { kind: 'change', change, origin: 'test' });
  world.run(15_000);
  expect(everything(world)).toEqual(['Dummy 5']);
  expect(world.leader()?.node?.status()?.failures).toEqual([]);
});

// Regression test: a probe found the old instance under the new name, and it had stopped when the monitor command
// arrived.
test.each(['5', 'a'])(
  'a renamed resource does not fail, regardless of when its old name is stopped (at=%s)',
  (place) => {
    const failed: string[] = [];
    for (const slowMs of [100, 120, 140, 160]) {
      const { world, where } = running(place);
      world.configure('n1', { resources: [address('vip', place), address('slow', 'slow')] });
      world.run(10_000, () => world.where('Dummy slow').length === 1);
      world.run(2000);
      const change = changeToJson({
        operations: [
          { kind: 'delete', entityKind: 'resource', id: 'vip' },
          { kind: 'delete', entityKind: 'resource', id: 'slow' },
          ...(place === '5'
            ? putDisguised(place)
            : [{ kind: 'put', entity: { kind: 'resource', value: address('renamed', place) } } as const]),
        ],
      });
      world.policyMs = 50;
      world.slow.set(`${where} stop vip`, slowMs);
      for (const name of NAMES) world.slow.set(`${name} stop slow`, 2000);
      world.request('n1', { kind: 'change', change, origin: 'test' });
      world.run(15_000);
      expect(everything(world)).toEqual([`Dummy ${place}`]);
      if (world.leader()?.node?.status()?.failures.length !== 0) failed.push(`${slowMs} ms`);
      // If the leader recognizes the rename, it probes the new name only after the stop.
      const found = world.host(where).logs.some((line) => line.includes('monitor of renamed failed'));
      expect(found).toBe(place === '5');
    }
    expect(failed).toEqual([]);
  },
);

// Regression test: an instance's history was dropped without a report, and a database stayed down permanently.
test("a renamed resource is restarted even if a monitor under its new name outlasts the old name's stop", () => {
  const down: string[] = [];
  for (const slowMs of [1600, 1700]) {
    const { world, where } = running('5');
    const change = changeToJson({
      operations: [{ kind: 'delete', entityKind: 'resource', id: 'vip' }, ...putDisguised('5')],
    });
    world.policyMs = 50;
    world.slow.set(`${where} stop vip`, slowMs);
    world.slow.set(`${where} monitor renamed`, 200);
    world.request('n1', { kind: 'change', change, origin: 'test' });
    world.run(15_000);
    if (everything(world).join() !== 'Dummy 5') down.push(`${slowMs} ms`);
  }
  expect(down).toEqual([]);
});

describe('a resource that never ran', () => {
  const mistyped = (): Primitive => primitive('newip');

  function loaded(): InMemoryWorld {
    const { world } = running();
    world.configure('n1', { resources: [mistyped()] });
    world.run(60_000);
    return world;
  }

  test('causes no fencing if its agent rejects its parameters', () => {
    const world = loaded();
    expect(boots(world)).toEqual([1, 1, 1]);
    expect(everything(world)).toEqual(['Dummy a']);
    const failures = world.leader()?.node?.status()?.failures ?? [];
    const status = world
      .leader()
      ?.node?.status()
      ?.resources.find(({ id }) => id === 'newip');
    expect(status).toMatchObject({ role: 'Stopped', failed: true, blocked: true, nodes: [] });
    expect(status?.reason).toMatch(/^n\d: monitor failed with exit code 6$/);
    expect(failures.some(({ resource, rcCode }) => resource === 'newip' && rcCode === 6)).toBe(true);
  });

  test.each([1, 2, 3, 4, 5])(
    'causes no fencing if its agent fails with exit code %i, and starts after a cleanup',
    (rcCode) => {
      const { world } = running();
      const operations = ['monitor', 'stop'];
      for (const name of NAMES)
        for (const each of operations) world.faults.set(`${name} ${each} broken`, rcCode);
      world.configure('n1', { resources: [address('broken', 'x')] });
      world.run(40_000);
      expect(boots(world)).toEqual([1, 1, 1]);
      expect(everything(world)).toEqual(['Dummy a']);
      world.faults.clear();
      world.request('n1', { kind: 'cleanup', resource: 'broken', origin: 'test' });
      world.run(10_000);
      expect(everything(world)).toEqual(['Dummy a', 'Dummy x']);
    },
  );

  test('can be deleted', () => {
    const world = loaded();
    remove(world, 'n1', 'newip');
    world.run(5000);
    const resources = world.leader()?.node?.status()?.resources ?? [];
    expect(resources.map(({ id }) => id)).not.toContain('newip');
    expect(boots(world)).toEqual([1, 1, 1]);
  });

  test('starts once its parameters are corrected', () => {
    const world = loaded();
    world.configure('n1', { resources: [address('newip', 'c')] });
    world.run(10_000);
    expect(everything(world)).toEqual(['Dummy a', 'Dummy c']);
  });

  test('does not prevent a node from leaving', () => {
    const world = loaded();
    const leaver = NAMES.find((name) => name !== world.leader()?.name) ?? '';
    world.request(leaver, { kind: 'leave', timeoutMs: 30_000 });
    world.run(20_000, () => world.host(leaver).exit !== undefined);
    expect(world.host(leaver).exit).toMatchObject({ clean: true });
  });

  test('differs from one that the log shows as started, whose failed stop causes fencing', () => {
    const { world, where } = running();
    world.rebootMs = 3000;
    world.faults.set(`${where} stop vip`, 1);
    remove(world, 'n1', 'vip');
    world.run(20_000);
    expect(world.host(where).boots).toBe(2);
  });
});

describe('notifications', () => {
  const notifying = (id: string) => {
    const pairs = [{ id: `${id}-notify`, name: 'notify', value: 'true' }];
    const meta = [{ id: `${id}-clone-meta`, rules: [], pairs }];
    return { kind: 'clone', id: `${id}-clone`, meta, params: [], child: address(id, id) } as const;
  };

  test.each([0, 3])("do not affect a clone's state or abort the transition (exit code %i)", (rcCode) => {
    const { world } = running();
    if (rcCode > 0) for (const name of NAMES) world.faults.set(`${name} notify web`, rcCode);
    world.configure('n1', { resources: [notifying('web')] });
    world.run(15_000);
    const status = world.leader()?.node?.status();
    expect(status?.resources.find(({ id }) => id === 'web')).toMatchObject({
      role: 'Started',
      failed: false,
    });
    expect(status?.failures).toEqual([]);
    expect(world.trail.filter((line) => line.endsWith(' start web'))).toHaveLength(3);
    expect(world.trail.some((line) => line.endsWith(' notify web'))).toBe(true);
    remove(world, 'n1', 'web-clone');
    world.run(15_000);
    expect(everything(world)).toEqual(['Dummy a']);
  });
});
