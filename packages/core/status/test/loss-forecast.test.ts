import {
  bootCluster,
  fenceDevice,
  forecastLoss,
  InMemoryWorld,
  primitive,
} from '@holdfast/in-memory-cluster';
import type { LocationConstraint } from '@holdfast/model';
import type { LossForecast, StatusReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { ObservedCluster, web } from '../../node/test/settings/observed-cluster.ts';

const NAMES = ['n1', 'n2', 'n3'];

function statusOf(world: InMemoryWorld): StatusReport | undefined {
  return world.leader()?.node?.status();
}

function forecastOf(world: InMemoryWorld): readonly LossForecast[] | undefined {
  return statusOf(world)?.forecast;
}

function booted(names = NAMES): InMemoryWorld {
  const world = new InMemoryWorld();
  world.forecaster = forecastLoss;
  bootCluster(world, names);
  return world;
}

function ban(id: string, node: string): LocationConstraint {
  return {
    kind: 'location',
    id: `ban-${id}-${node}`,
    resource: id,
    node,
    score: '-INFINITY',
    rules: [],
    sets: [],
  };
}

describe('the loss forecast', () => {
  test('shows any single node as safe to lose if each service can run elsewhere', () => {
    const world = booted();
    world.configure('n1', { resources: [fenceDevice(), primitive('web'), primitive('db')] });
    expect(world.run(9000, () => world.where('web').length === 1 && forecastOf(world) !== undefined)).toBe(
      true,
    );
    expect(forecastOf(world)?.map(({ member, quorum, stops }) => [member, quorum, stops])).toEqual(
      NAMES.map((name) => [name, true, []]),
    );
  });

  test('shows that losing the only node allowed for a service stops it, and gives the reason', () => {
    const world = booted();
    world.configure('n1', { resources: [primitive('db')], constraints: [ban('db', 'n1'), ban('db', 'n3')] });
    expect(world.run(9000, () => world.where('db').includes('n2') && forecastOf(world) !== undefined)).toBe(
      true,
    );
    const stops = forecastOf(world)?.map((each) => [each.member, each.stops.map(({ resource }) => resource)]);
    expect(stops).toEqual([
      ['n1', []],
      ['n2', ['db']],
      ['n3', []],
    ]);
    expect(forecastOf(world)?.[1]?.stops[0]?.reason).toContain('ban-db-n1');
  });

  test('is recomputed after a node is lost, and shows that another loss would cost quorum', () => {
    const world = booted();
    world.configure('n1', { resources: [primitive('web')] });
    world.run(9000, () => forecastOf(world) !== undefined);
    const lost = NAMES.find((name) => name !== world.leader()?.name) ?? '';
    world.kill(lost, true);
    expect(world.run(20_000, () => forecastOf(world)?.length === 2)).toBe(true);
    expect(forecastOf(world)?.every(({ quorum }) => !quorum)).toBe(true);
  });

  test('does not count on unsafe-recovery in a cluster with fencing, and warns of the option', () => {
    const device = 'primitive power stonith:fence_test meta provides=power params pcmk_host_list="n2 n3"';
    const world = new ObservedCluster(`property unsafe-recovery=true\n${device}\n${web()}`, NAMES, (each) => {
      each.forecaster = forecastLoss;
    });
    expect(forecastOf(world)?.[0]).toMatchObject({
      member: 'n1',
      proof: false,
      stops: [{ resource: 'web' }],
    });
    expect(world.status().warnings.join()).toContain('unsafe-recovery is set although');
  });

  test('stays valid when an agent sets an attribute that does not affect placement', () => {
    const world = booted();
    world.configure('n1', { resources: [primitive('web')] });
    world.run(9000, () => forecastOf(world) !== undefined);
    const survivesAttribute = (name: string) => {
      const attribute = { kind: 'attribute', node: 'n2', name, value: '7', lifetime: 'reboot' } as const;
      world.request('n1', { ...attribute, origin: 'agent' });
      return !world.run(300, () => forecastOf(world) === undefined);
    };
    expect(survivesAttribute('lag')).toBe(true);
    expect(world.host('n1').node?.attributesOf('n2')).toMatchObject({ lag: '7' });
    // A promotion score affects placement, so it invalidates the forecast.
    expect(survivesAttribute('master-web')).toBe(false);
  });
});

describe('the loss forecast for one of three nodes being down', () => {
  test.each([
    ['with a fence device', [fenceDevice()], { fenced: ['n1', 'n2'], left: [] }],
    ['without a fence device', [], { fenced: ['n1', 'n2'], left: ['n1', 'n2'] }],
  ])(
    '%s predicts which other nodes are then needed for quorum, and the prediction holds',
    (_, devices, binds) => {
      const world = booted();
      world.configure('n1', { resources: [...devices, primitive('web')] });
      const of = (member: string) => forecastOf(world)?.find((each) => each.member === member);
      expect(world.run(9000, () => world.where('web').length === 1 && of('n3') !== undefined)).toBe(true);
      expect(of('n3')?.binds).toEqual(binds);
      world.request('n3', { kind: 'leave', timeoutMs: 5000 });
      const isGone = () => statusOf(world)?.votes.total === 2 && forecastOf(world)?.length === 2;
      expect(world.run(30_000, isGone)).toBe(true);
      const bound = forecastOf(world)?.filter(({ quorum }) => !quorum);
      expect(bound?.map(({ member }) => member)).toEqual(binds.left);
    },
  );
});
