import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Constraint } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const OPTIONS = { id: 'o', rules: [], pairs: [{ name: 'unsafe-recovery', value: 'true' }] };

/** A follower. The leader is n1, which bootstrapped the cluster. */
const MEMBER = 'n3';
const LOCATION: Constraint = {
  kind: 'location',
  id: 'there',
  resource: 'web',
  node: MEMBER,
  score: '100',
  sets: [],
  rules: [],
};

/** Returns a cluster in which `web` is running and has one failure in its node's history. */
function recovered(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  world.configure('n1', { resources: [primitive('web')], constraints: [LOCATION], options: [OPTIONS] });
  world.run(5000, () => world.where('web').length === 1);
  world.run(2000);
  const before = world.trail.length;
  world.faults.set(`${MEMBER} monitor web`, 1);
  world.run(5000, () => world.trail.length > before);
  world.faults.clear();
  world.run(3000);
  return world;
}

/** Requests a cleanup and isolates the node just after it has executed the order. */
function cutOffByCleanup(world: InMemoryWorld): void {
  world.decode = (to, envelope) => {
    const ordered = to.name === MEMBER && envelope.parts.some(({ kind }) => kind === 'records');
    if (ordered) world.after(1, () => world.isolate(MEMBER));
    return envelope;
  };
  world.request('n1', { kind: 'cleanup', resource: 'web', origin: 'test' });
}

describe('rule 15: a resource whose history was erased by a cleanup', () => {
  // Regression test (simulator seed 102626): the node had no history for the resource and left it running.
  test('is stopped by a node that loses quorum before the resource is probed again', () => {
    const world = recovered();
    expect(world.where('web')).toEqual([MEMBER]);
    let maxActive = 0;
    world.onActive = () => {
      maxActive = Math.max(maxActive, world.where('web').length);
    };
    cutOffByCleanup(world);
    world.run(10_000);
    expect(world.cuts.size).toBeGreaterThan(0);
    expect(world.where('web')).toHaveLength(1);
    expect(world.where('web')).not.toContain(MEMBER);
    expect(maxActive).toBe(1);
  });
});
