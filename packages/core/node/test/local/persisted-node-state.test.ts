// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];
const METADATA = `<resource-agent name="Dummy"><parameters>
<parameter name="state"><content type="string"/></parameter>
<parameter name="level" reloadable="1"><content type="string"/></parameter>
<parameter name="password" private="1"><content type="string"/></parameter>
</parameters><actions><action name="reload-agent" timeout="20"/></actions></resource-agent>`;

/** Returns a cluster with a running service whose fail count is 1. */
function failedOnce(): { world: InMemoryWorld; where: string } {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
  world.run(5000, () => world.where('web').length === 1);
  world.run(1000);
  const [where = ''] = world.where('web');
  world.host(where).active.delete('web');
  world.run(15_000, () => failCounts(world, where).length > 0 && world.where('web').length === 1);
  world.run(1000);
  expect(failCounts(world, where)).toEqual(['web monitor 1']);
  return { world, where };
}

/** Returns a node's fail counts as the leader reports them. */
function failCounts(world: InMemoryWorld, node: string): string[] {
  const failures = world.leader()?.node?.status()?.failures ?? [];
  return failures
    .filter((each) => each.node === node && each.failCount > 0)
    .map(({ resource, operation, failCount }) => `${resource} ${operation} ${failCount}`);
}

function bootAndSettle(world: InMemoryWorld, name: string): void {
  world.boot(name);
  expect(world.run(20_000, () => world.host(name).node?.inspect().authority === true)).toBe(true);
  world.run(2000);
}

describe('the state that a node persists across incarnations', () => {
  test('fail counts survive a daemon restart if the host stays up', () => {
    const { world, where } = failedOnce();
    world.kill(where, false);
    world.run(200);
    bootAndSettle(world, where);
    expect(failCounts(world, where)).toEqual(['web monitor 1']);
  });

  test('a reboot of the host clears fail counts', () => {
    const { world, where } = failedOnce();
    world.kill(where, true);
    world.run(5000);
    bootAndSettle(world, where);
    expect(failCounts(world, where)).toEqual([]);
  });

  test('a cleanup survives a daemon restart', () => {
    const { world, where } = failedOnce();
    world.request('n1', { kind: 'cleanup', origin: 'test' });
    world.run(1000);
    expect(failCounts(world, where)).toEqual([]);
    world.kill(where, false);
    world.run(200);
    bootAndSettle(world, where);
    expect(failCounts(world, where)).toEqual([]);
  });

  test('a service found running is left alone while the new incarnation awaits its first lease', () => {
    const { world, where } = failedOnce();
    const before = world.trail.length;
    world.kill(where, false);
    world.run(200);
    bootAndSettle(world, where);
    expect(world.trail.slice(before).filter((line) => line.includes(' web'))).toEqual([]);
  });

  test('a service is probed after a daemon restart instead of being assumed to run', () => {
    const { world, where } = failedOnce();
    world.kill(where, false);
    world.host(where).active.delete('web');
    world.run(200);
    bootAndSettle(world, where);
    expect(world.where('web')).toHaveLength(1);
  });
});

describe('reload of changed parameters', () => {
  function withParameters(level: string, state: string) {
    const pairs = Object.entries({ level, state }).map(([name, value]) => ({ name, value }));
    return { ...primitive('web'), params: [{ id: 'web-params', rules: [], pairs }] };
  }

  function running(): InMemoryWorld {
    const world = new InMemoryWorld();
    world.metadata = METADATA;
    bootCluster(world, NAMES);
    world.configure('n1', { resources: [fenceDevice(), withParameters('1', 'a')] });
    world.run(5000, () => world.where('web').length === 1);
    world.run(2000);
    return world;
  }

  const done = (world: InMemoryWorld, operation: string) =>
    world.trail.filter((line) => line.includes(` ${operation} web`)).length;

  test('a change to a reloadable parameter causes exactly one reload', () => {
    const world = running();
    world.configure('n1', { resources: [withParameters('2', 'a')] });
    world.run(5000);
    expect([done(world, 'reload-agent'), done(world, 'stop'), done(world, 'start')]).toEqual([1, 0, 1]);
  });

  test('the result of an in-flight monitor is not taken for the monitor that follows a reload', () => {
    const world = running();
    const [where = ''] = world.where('web');
    world.slow.set(`${where} monitor web`, 400);
    world.slow.set(`${where} reload-agent web`, 1200);
    let reloads = 0;
    world.onRun = (_, { operation }) => {
      if (operation === 'reload-agent') reloads += 1;
    };
    world.run(3000);
    for (const level of ['2', '3', '4']) {
      world.configure('n1', { resources: [withParameters(level, 'a')] });
      const isDone = () => world.leader()?.node?.status()?.transition?.state === 'idle';
      world.run(100);
      expect(world.run(5000, isDone)).toBe(true);
    }
    expect(reloads).toBe(3);
  });

  test('a new leader treats a resource that is being reloaded as running, even without a monitor', () => {
    const world = running();
    const unwatched = (level: string) => ({ ...withParameters(level, 'a'), operations: [] });
    const [where = ''] = world.where('web');
    const stay = {
      kind: 'location',
      id: 'stay',
      resource: 'web',
      node: where,
      score: '100',
      sets: [],
      rules: [],
    } as const;
    world.configure('n1', { resources: [unwatched('1')], constraints: [stay] });
    world.run(2000);
    world.slow.set(`${where} reload-agent web`, 8000);
    world.configure('n1', { resources: [unwatched('2')] });
    world.run(1000);
    const planned: string[] = [];
    const { policy } = world;
    world.policy = (input) => {
      const answer = policy(input);
      planned.push(...answer.graph.synapses.map(({ action }) => action.operationKey ?? ''));
      return answer;
    };
    world.kill(world.leader()?.name ?? '', false);
    expect(world.run(5000, () => planned.length > 0)).toBe(true);
    expect(planned).not.toContain('web_start_0');
  });

  test('a change to any other parameter causes a restart', () => {
    const world = running();
    world.configure('n1', { resources: [withParameters('1', 'b')] });
    world.run(5000);
    expect([done(world, 'reload-agent'), done(world, 'stop'), done(world, 'start')]).toEqual([0, 1, 2]);
  });

  test('a parameter change made while the daemon was down is detected', () => {
    const world = running();
    const [where = ''] = world.where('web');
    world.run(1000);
    world.kill(where, false);
    const other = NAMES.find((name) => name !== where) ?? '';
    world.configure(other, { resources: [withParameters('2', 'a')] });
    world.run(100);
    world.boot(where);
    world.run(10_000);
    expect([done(world, 'reload-agent'), done(world, 'stop'), done(world, 'start')]).toEqual([1, 0, 1]);
  });
});

test('a promotion score reported together with a start result leads to a promotion', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const pairs = [{ name: 'promotable', value: 'true' }];
  const meta = [{ id: 'db-clone-meta', rules: [], pairs }];
  world.onActive = () => {
    for (const node of NAMES) {
      const set = { kind: 'attribute', node, name: 'master-db', value: '10', lifetime: 'reboot' } as const;
      if (world.where('db').includes(node)) world.request(node, { ...set, origin: 'test' });
    }
  };
  const clone = { kind: 'clone', id: 'db-clone', meta, params: [], child: primitive('db') } as const;
  world.configure('n1', { resources: [fenceDevice(), clone] });
  world.run(6000);
  expect(world.trail.filter((line) => / promote db/.test(line))).toHaveLength(1);
});
