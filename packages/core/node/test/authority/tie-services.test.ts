import { bootCluster, fenceDevice, InMemoryWorld, joinNode, primitive } from '@holdfast/in-memory-cluster';
import type { AttributeBlock } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

function options(values: Record<string, string>): AttributeBlock[] {
  const pairs = Object.entries(values).map(([name, value]) => ({ id: `o-${name}`, name, value }));
  return [{ id: 'cib-bootstrap-options', rules: [], pairs }];
}

/** Returns a cluster with two voters, one service and a fence device that does not work. */
function running(values: Record<string, string>, devices = [fenceDevice()]): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2']);
  world.configure('n1', { resources: [...devices, primitive('web')], options: options(values) });
  world.run(5000, () => world.where('web').length === 1);
  world.run(4000);
  world.fenceWorks = false;
  return world;
}

function other(world: InMemoryWorld): string {
  return world.where('web')[0] === 'n1' ? 'n2' : 'n1';
}

describe('rule 15: in a tie, running services keep running', () => {
  test.each([
    ['with an unresponsive fence device', {}, [fenceDevice()]],
    ['without a fence device', {}, []],
    ['with fencing disabled', { 'fencing-enabled': 'false' }, []],
    ['with ignore imported from a two-node cluster', { 'no-quorum-policy': 'ignore' }, [fenceDevice()]],
    ['with an armed watchdog whose timeout confirms nothing', { 'fencing-watchdog-timeout': '2s' }, []],
  ])('when the idle node dies, %s', (_name, values, devices) => {
    const world = running(values, devices);
    const before = world.trail.length;
    const [runner] = world.where('web');
    world.kill(other(world), true);
    world.run(60_000);
    expect(world.where('web')).toEqual([runner]);
    expect(world.trail.slice(before).filter((line) => !line.includes('lost'))).toEqual([]);
  });

  test('when the link is cut, and the other node starts nothing', () => {
    const world = running({});
    const [runner] = world.where('web');
    const before = world.trail.length;
    world.cut('n1', 'n2');
    world.run(60_000);
    expect(world.where('web')).toEqual([runner]);
    world.cuts.clear();
    world.run(20_000);
    expect(world.where('web')).toEqual([runner]);
    expect(world.trail.slice(before)).toEqual([]);
  });

  test('unless the operator has set no-quorum-policy=stop', () => {
    const world = running({ 'no-quorum-policy': 'stop' });
    world.kill(other(world), true);
    expect(world.run(10_000, () => world.where('web').length === 0)).toBe(true);
  });
});

describe('rule 15: a node that is partitioned from the majority', () => {
  function cutOff(values: Record<string, string>, devices = [fenceDevice()]): readonly string[] {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2']);
    joinNode(world, 'n1', 'n3', ['n1', 'n2', 'n3']);
    world.configure('n1', { resources: [...devices, primitive('web')], options: options(values) });
    world.run(5000, () => world.where('web').length === 1);
    world.run(4000);
    world.fenceWorks = false;
    const [runner = ''] = world.where('web');
    world.isolate(runner);
    world.run(20_000);
    return world.where('web').filter((name) => name === runner);
  }

  test("keeps its services if takeover requires power fencing or an operator's confirmation", () => {
    expect(cutOff({})).toHaveLength(1);
    expect(cutOff({}, [])).toHaveLength(1);
  });

  test('stops its services if the others take over after a timeout or by fabric fencing', () => {
    expect(cutOff({ 'fencing-enabled': 'false', 'unsafe-recovery': 'true' }, [])).toHaveLength(0);
    expect(cutOff({ 'fencing-watchdog-timeout': '2s' }, [])).toHaveLength(0);
    expect(cutOff({}, [{ ...fenceDevice(), type: 'fence_scsi' }])).toHaveLength(0);
  });
});
