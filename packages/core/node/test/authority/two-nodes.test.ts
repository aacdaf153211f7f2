import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

/** A short fencing timeout, because the node with less to lose waits longer than that before it fences. */
const TIMEOUT = {
  id: 'cib-bootstrap-options',
  rules: [],
  pairs: [{ id: 't', name: 'fencing-timeout', value: '2s' }],
};

function running(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2']);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')], options: [TIMEOUT] });
  world.run(5000, () => world.where('web').length === 1);
  world.run(2000);
  return world;
}

describe('rule 9: two voters', () => {
  test('the survivor of a crash fences its peer, becomes the sole voter and recovers the resource', () => {
    const world = running();
    const [victim = ''] = world.where('web');
    world.kill(victim, true);
    expect(world.run(6000, () => world.where('web').length === 1)).toBe(true);
    const [survivor = ''] = world.where('web');
    expect(survivor).not.toBe(victim);
    expect(world.host(survivor).node?.inspect().voters).toEqual([survivor]);
  });

  test('a node that is waiting out its fencing delay reports when it will fence', () => {
    const world = running();
    const [victim = ''] = world.where('web');
    const survivor = world.host(victim === 'n1' ? 'n2' : 'n1');
    const warnings = () => survivor.node?.status()?.warnings.join() ?? '';
    world.kill(victim, true);
    // The host hangs with its power on, so the device provides no evidence that would end the wait.
    world.host(victim).isOff = false;
    const isReported = () =>
      warnings().includes(`Unless ${victim} responds first, ${survivor.name} will fence it at 20`);
    expect(world.run(3000, isReported)).toBe(true);
    expect(world.run(6000, () => world.where('web').length === 1)).toBe(true);
    expect(warnings()).not.toContain('will fence it');
  });

  test('a partition leaves exactly one survivor and never two instances', () => {
    const world = running();
    let maxActive = 0;
    world.onActive = () => {
      maxActive = Math.max(maxActive, world.where('web').length);
    };
    world.cut('n1', 'n2');
    world.run(10_000);
    expect(world.where('web')).toHaveLength(1);
    expect(maxActive).toBeLessThan(2);
    const alive = [...world.hosts.values()].filter(({ node }) => node !== null);
    expect(alive).toHaveLength(1);
  });

  test('neither node continues alone without a fencing confirmation', () => {
    const world = running();
    world.fenceWorks = false;
    const [victim = ''] = world.where('web');
    world.kill(victim, true);
    world.run(20_000);
    expect(world.where('web')).toEqual([]);
    const survivor = victim === 'n1' ? 'n2' : 'n1';
    expect(world.host(survivor).node?.inspect().voters).toEqual(['n1', 'n2']);
  });

  test('the loser returns as a learner and gets its vote back', () => {
    const world = running();
    world.kill('n1', true);
    world.run(6000, () => world.where('web').length === 1);
    world.boot('n1');
    expect(world.run(10_000, () => world.host('n1').node?.inspect().voters.length === 2)).toBe(true);
    expect(world.where('web')).toEqual(['n2']);
  });

  // Regression test for simulator seed 50176.
  test('a fence result that a paused node receives too late does not count in the next tie', () => {
    const world = running();
    world.rebootMs = 3000;
    const [shooter = ''] = world.where('web');
    const other = shooter === 'n1' ? 'n2' : 'n1';
    world.cut('n1', 'n2');
    expect(world.run(3000, () => world.host(other).boots > 1)).toBe(true);
    world.pause(shooter);
    world.run(1500);
    world.resume(shooter);
    expect(world.host(shooter).node?.inspect().voters).toEqual(['n1', 'n2']);
    world.cuts.clear();
    expect(world.run(9000, () => world.host(other).node?.inspect().authority === true)).toBe(true);
    world.run(3000);
    world.fenceWorks = false;
    world.cut('n1', 'n2');
    world.run(3000);
    expect(world.host(shooter).node?.inspect().voters).toEqual(['n1', 'n2']);
    world.fenceWorks = true;
    const alone = () => [...world.hosts.values()].some(({ node }) => node?.inspect().voters.length === 1);
    expect(world.run(30_000, alone)).toBe(true);
  });

  test('a node does not fence its peer unless both had authority together in its current incarnation', () => {
    const world = running();
    world.kill('n1', true);
    world.kill('n2', true);
    world.boot('n2');
    world.run(30_000);
    expect(world.host('n2').node?.inspect().voters).toEqual(['n1', 'n2']);
    expect(world.host('n2').logs.some((line) => line.includes(' tie '))).toBe(false);
  });
});
