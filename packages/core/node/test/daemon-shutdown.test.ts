import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { AttributeBlock, Constraint } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function prefers(resource: string, node: string): Constraint {
  return { kind: 'location', id: `${resource}-on`, resource, node, score: '100', sets: [], rules: [] };
}

function attributes(values: Readonly<Record<string, string>>): AttributeBlock[] {
  const pairs = Object.entries(values).map(([name, value]) => ({ id: `o-${name}`, name, value }));
  return [{ id: 'o', rules: [], pairs }];
}

/** Returns a cluster in which `web` runs on the follower n3. */
function withWeb(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const constraints = [prefers('web', 'n3')];
  world.configure('n1', { resources: [primitive('web'), fenceDevice()], constraints });
  expect(world.run(5000, () => world.where('web').join() === 'n3')).toBe(true);
  world.run(2000);
  return world;
}

function shutDown(world: InMemoryWorld, name: string, timeoutMs = 60_000): void {
  world.feed(world.host(name), { kind: 'shutdown', timeoutMs });
}

describe('a daemon that is stopped in maintenance', () => {
  test.each(['cluster', 'node', 'resource'])(
    'of the %s exits immediately, and its next incarnation adopts the running service',
    (of) => {
      const world = withWeb();
      if (of === 'node')
        world.request('n1', {
          kind: 'attribute',
          node: 'n3',
          name: 'maintenance',
          value: 'true',
          lifetime: 'forever',
          origin: 'test',
        });
      else {
        const meta = of === 'resource' ? attributes({ maintenance: 'true' }) : [];
        world.configure('n1', {
          resources: [{ ...primitive('web'), meta }, fenceDevice()],
          constraints: [prefers('web', 'n3')],
          ...(of === 'cluster' ? { options: attributes({ 'maintenance-mode': 'true' }) } : {}),
        });
      }
      world.run(2000);
      world.trail.length = 0;
      shutDown(world, 'n3');
      expect(world.run(2000, () => world.host('n3').node === null)).toBe(true);
      expect(world.host('n3').logs.filter((line) => line.includes('timed out waiting to leave'))).toEqual([]);
      world.run(20_000);
      expect(world.fenceRuns).toEqual([]);
      expect(world.where('web')).toEqual(['n3']);
      world.boot('n3');
      world.run(5000);
      world.request('n1', {
        kind: 'attribute',
        node: 'n3',
        name: 'maintenance',
        value: null,
        lifetime: 'forever',
        origin: 'test',
      });
      world.configure('n1', {
        resources: [primitive('web'), fenceDevice()],
        constraints: [prefers('web', 'n3')],
      });
      world.run(5000);
      expect(world.where('web')).toEqual(['n3']);
      expect(world.trail.filter((line) => line.endsWith(' web'))).toEqual([]);
      expect(world.host('n3').node?.inspect().owners.get('web')).toMatchObject([{ node: 'n3' }]);
    },
  );
});

test('a service left running without a daemon starts elsewhere once an operator confirms its node is off', () => {
  const world = withWeb();
  const options = (on: boolean) => ({
    resources: [primitive('web'), fenceDevice()],
    constraints: [prefers('web', 'n3')],
    options: attributes({ 'maintenance-mode': String(on) }),
  });
  world.configure('n1', options(true));
  world.run(2000);
  shutDown(world, 'n3');
  expect(world.run(2000, () => world.host('n3').node === null)).toBe(true);
  world.configure('n1', options(false));
  world.run(10_000);
  expect(world.where('web')).toEqual(['n3']);
  world.host('n3').active.clear();
  world.request('n1', { kind: 'confirmFenced', node: 'n3', operator: 'ann', reason: 'no power' });
  expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  expect(world.where('web')).not.toEqual(['n3']);
});

describe('a daemon that is stopped', () => {
  test('waits as long as the stop timeouts of its services allow', () => {
    const world = withWeb();
    world.slow.set('n3 stop web', 8000);
    shutDown(world, 'n3', 2000);
    expect(world.run(15_000, () => world.host('n3').node === null)).toBe(true);
    world.run(5000);
    expect(world.fenceRuns).toEqual([]);
    expect(world.where('web')).not.toEqual(['n3']);
  });

  test("with the whole cluster exits cleanly, even if the leader's stops are slow", () => {
    const world = withWeb();
    const leader = world.leader()?.name ?? '';
    world.configure('n1', {
      resources: [primitive('web'), primitive('own'), fenceDevice()],
      constraints: [prefers('web', 'n3'), prefers('own', leader)],
    });
    world.run(3000);
    expect(world.where('own')).toEqual([leader]);
    world.slow.set(`${leader} stop own`, 10_000);
    world.request('n1', { kind: 'stopAll', origin: 'test' });
    const haveExited = () => NAMES.every((name) => world.host(name).node === null);
    expect(world.run(20_000, haveExited)).toBe(true);
    expect([...world.where('web'), ...world.where('own')]).toEqual([]);
    const unclean = NAMES.flatMap((name) =>
      world.host(name).logs.filter((line) => line.includes('timed out waiting')),
    );
    expect(unclean).toEqual([]);
  });
});
