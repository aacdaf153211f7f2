import {
  bootCluster,
  CrmCluster,
  fenceDevice,
  forecastLoss,
  InMemoryWorld,
  POWER,
  primitive,
  service,
} from '@holdfast/in-memory-cluster';
import type { AttributeBlock, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { ObservedCluster, PAIR, web } from '../../settings/observed-cluster.ts';

const NAMES = ['n1', 'n2', 'n3'];

function pairs(id: string, values: Record<string, string>): AttributeBlock {
  return { id, rules: [], pairs: Object.entries(values).map(([name, value]) => ({ name, value })) };
}

/** Runs `disk`, which requires unfencing, and `ip`, which requires fencing, on the same follower. */
function cluster(options: Record<string, string> = {}): { world: InMemoryWorld; target: string } {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const target = NAMES.find((name) => name !== world.leader()?.name) ?? '';
  const on = (resource: string) =>
    ({
      kind: 'location',
      id: `${resource}-on`,
      resource,
      node: target,
      score: '100',
      sets: [],
      rules: [],
    }) as const;
  const needing = (id: string, requires: string): Primitive => ({
    ...primitive(id),
    meta: [pairs(`${id}-meta`, { requires })],
  });
  const resources = [
    { ...fenceDevice(), type: 'fence_scsi', meta: [] },
    needing('disk', 'unfencing'),
    needing('ip', 'fencing'),
  ];
  const given = [pairs('o', { 'fencing-enabled': 'true', ...options })];
  world.configure('n1', { resources, constraints: [on('disk'), on('ip')], options: given });
  expect(
    world.run(10_000, () => world.where('disk').join() === target && world.where('ip').join() === target),
  ).toBe(true);
  world.run(2000);
  return { world, target };
}

describe('rule 18: fabric fencing', () => {
  test('lets each node unfence itself before anything starts there', () => {
    const { world } = cluster();
    const on = world.fenceRuns.filter((run) => run.includes(' on ')).map((run) => run.split(' '));
    expect(on.map(([, host]) => host).sort()).toEqual(NAMES);
    for (const [, host, , member] of on) expect(host).toBe(member);
  });

  test('releases only the resources behind the fabric', () => {
    const { world, target } = cluster();
    world.isolate(target);
    expect(world.run(6000, () => world.where('disk').some((name) => name !== target))).toBe(true);
    expect(world.fenceRuns.at(-1)).toMatch(new RegExp(` off ${target}$`));
    world.run(5000);
    expect(world.where('ip').filter((name) => name !== target)).toEqual([]);
  });

  test('makes a fenced node that is still running stop its services and then exit', () => {
    const { world, target } = cluster({ 'no-quorum-policy': 'freeze' });
    world.isolate(target);
    expect(world.run(6000, () => world.where('disk').length === 2)).toBe(true);
    world.cuts.clear();
    expect(world.run(8000, () => world.host(target).exit !== undefined)).toBe(true);
    expect(world.host(target).exit?.reason).toBe('this incarnation of the node was fenced');
    expect([...world.host(target).active]).toEqual([]);
  });
});

describe.each(['fence_scsi', 'fence_own_switch'])('%s with provides=unfencing', (agent) => {
  const device = `primitive port stonith:${agent} params pcmk_host_list="n1 n2 n3" meta provides=unfencing`;

  test.each([
    ['a resource behind the fabric', 'meta requires=unfencing', NAMES, { quorum: true, proof: true }],
    ['a resource that does not say what it requires', '', NAMES, { quorum: true, proof: false }],
    [
      'a resource that works without the fabric',
      'meta requires=fencing',
      NAMES,
      { quorum: true, proof: false },
    ],
    ['one of two nodes', 'meta requires=unfencing', PAIR, { quorum: false, proof: true }],
  ])('has a forecast for %s that comes true', (_, meta, nodes, forecast) => {
    const world = new ObservedCluster(`${device}\n${web(meta)}`, nodes, (each) => {
      each.forecaster = forecastLoss;
    });
    expect(world.status().forecast?.find(({ member }) => member === 'n1')).toMatchObject(forecast);
    world.kill('n1', true);
    expect(world.run(120_000, () => world.where('web').length > 0)).toBe(forecast.quorum && forecast.proof);
  });
});

test('a power device goes before a fabric device that would not release everything', () => {
  const world = new ObservedCluster(
    `primitive port stonith:fence_scsi params pcmk_host_list="n1 n2 n3" meta provides=unfencing
    ${POWER}\nfencing_topology n1: port power\n${web('')}`,
    NAMES,
  );
  world.kill('n1', true);
  expect(world.run(120_000, () => world.where('web').length > 0)).toBe(true);
});

test('a node that was fenced without a reboot stops its instance of a clone that was deleted meanwhile', () => {
  const world = new CrmCluster(
    `primitive port stonith:fence_scsi params pcmk_host_list="n1 n2 n3" meta provides=unfencing
    \n${service('app', 'meta requires=unfencing')}\nclone apps app`,
  );
  world.kill('n3', false);
  world.run(5000);
  expect(world.fenceRuns.at(-1)).toMatch(/ off n3$/);
  world.edit((draft) => draft.delete(['apps', 'app']));
  expect(world.where('app')).toEqual(['n3']);
  world.boot('n3');
  world.run(10_000);
  expect(world.where('app')).toEqual([]);
});
