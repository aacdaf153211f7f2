import { bootCluster, CrmCluster, InMemoryWorld, primitive, service } from '@holdfast/in-memory-cluster';
import {
  type Configuration,
  type Constraint,
  changeToJson,
  EMPTY_CONFIGURATION,
  type Primitive,
  type Resource,
} from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { guardUnrecordedInstances } from '../../../../cluster-state/src/earlier/unrecorded-instances.ts';
import { newMember } from '../../../../cluster-state/src/replicated/node-record.ts';
import { ReplicatedState } from '../../../../cluster-state/src/replicated/replicated-state.ts';

const NAMES = ['n1', 'n2', 'n3'];

function location(resource: string, node: string, score: string): Constraint {
  return { kind: 'location', id: `${resource}-${node}`, resource, node, score, sets: [], rules: [] };
}

/** Applies a configuration with fencing disabled and `no-quorum-policy=freeze`. */
function configure(
  world: InMemoryWorld,
  resources: readonly Resource[],
  constraints: readonly Constraint[],
  more: Record<string, string> = {},
): void {
  const values = { 'fencing-enabled': 'false', 'no-quorum-policy': 'freeze', ...more };
  const pairs = Object.entries(values).map(([name, value]) => ({ id: name, name, value }));
  world.configure('n1', { resources, constraints, options: [{ id: 'o', rules: [], pairs }] });
}

/** Replaces the clone with its bare primitive. */
function unclone(world: InMemoryWorld, constraints: readonly Constraint[]): void {
  const puts = [
    { kind: 'resource' as const, value: primitive('web') },
    ...constraints.map((value) => ({ kind: 'constraint' as const, value })),
  ];
  const change = changeToJson({
    operations: [
      ...['n1', 'n2'].map((name) => ({
        kind: 'delete' as const,
        entityKind: 'constraint' as const,
        id: `web-clone-${name}`,
      })),
      { kind: 'delete', entityKind: 'resource', id: 'web-clone' },
      ...puts.map((entity) => ({ kind: 'put' as const, entity })),
    ],
  });
  const request = world.request('n1', { kind: 'change', change, origin: 'test' });
  world.run(500, () => world.answers.has(request));
  expect(world.answers.get(request)?.ok).toBe(true);
}

function clone(child: Primitive, values: Record<string, string> = {}): Resource {
  const pairs = Object.entries(values).map(([name, value]) => ({ id: name, name, value }));
  const meta = pairs.length > 0 ? [{ id: `${child.id}-meta`, rules: [], pairs }] : [];
  return { kind: 'clone', id: `${child.id}-clone`, meta, params: [], child };
}

/** Returns a cluster that runs a clone that is allowed only on n3. */
function cloned(options: Record<string, string> = {}): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const away = ['n1', 'n2'].map((name) => location('web-clone', name, '-INFINITY'));
  configure(world, [clone(primitive('web'))], away, options);
  expect(world.run(5000, () => world.where('web').join() === 'n3')).toBe(true);
  world.run(2000);
  return world;
}

describe('without fencing, an instance that may be running on a node without a grant', () => {
  test('is not started elsewhere after the node is lost, if it was started manually before being configured', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    world.host('n3').active.add('web');
    configure(world, [primitive('web')], []);
    world.run(5000);
    expect(world.where('web')).toEqual(['n3']);
    world.isolate('n3');
    world.run(20_000);
    expect(world.where('web')).toEqual(['n3']);
    const status = world.leader()?.node?.status();
    expect(status?.resources.find(({ id }) => id === 'web')).toMatchObject({ blocked: true });
  });

  test('is not started elsewhere if its clone becomes a primitive after the node is lost', () => {
    const world = cloned();
    world.isolate('n3');
    world.run(5000);
    unclone(world, []);
    world.run(20_000);
    expect(world.where('web')).toEqual(['n3']);
  });

  test('is not started elsewhere if its clone becomes a primitive before the partition is detected', () => {
    const world = cloned();
    world.isolate('n3');
    unclone(world, [location('web', 'n1', '100')]);
    world.run(20_000);
    expect(world.where('web')).toEqual(['n3']);
  });

  test('moves once the node is back and has stopped it', () => {
    const world = cloned();
    world.isolate('n3');
    world.run(5000);
    unclone(world, [location('web', 'n1', '100')]);
    world.run(5000);
    world.cuts.clear();
    expect(world.run(20_000, () => world.where('web').join() === 'n1')).toBe(true);
  });
});

test('a failed probe does not make its node an owner', () => {
  const cluster = new CrmCluster('property fencing-enabled=false', NAMES);
  cluster.byParameter = true;
  cluster.faults.set('n3 monitor web', 2);
  cluster.load(`${service('web')}\nlocation home web 100: n1`, 5000);
  expect([cluster.ownershipRecords(), cluster.where('Dummy /srv/web')]).toEqual([['web@n1'], ['n1']]);
});

describe('the watchdog of a node whose clone instance becomes a primitive', () => {
  const timed = { 'fencing-watchdog-timeout': '2s' };

  // Regression test: the node kept feeding its watchdog, because it knew of no exclusive instance.
  test('resets the node before the recovery, even if the node has not received the change', () => {
    const world = cloned(timed);
    world.isolate('n3');
    unclone(world, [location('web', 'n1', '100')]);
    world.run(20_000, () => world.where('web').includes('n1'));
    expect(world.where('web')).toEqual(['n1']);
    expect(world.host('n3').boots).toBe(2);
  });

  test('counts as fencing once the node has received the change', () => {
    const world = cloned(timed);
    unclone(world, [location('web', 'n3', '100')]);
    world.run(3000);
    world.isolate('n3');
    expect(world.run(10_000, () => world.where('web').join() !== 'n3')).toBe(true);
    expect(world.host('n3').boots).toBe(2);
    expect(world.run(10_000, () => world.where('web').length === 1)).toBe(true);
  });
});

describe('below feature level 8, the instances that a change gives to a lost node', () => {
  function newlyExclusive(before: Configuration, after: Configuration, featureLevel: number): string[] {
    const state = new ReplicatedState();
    const known = { name: 'n1', peerId: 'p', addresses: [], voter: true, witness: false, incarnation: 1 };
    state.updateNode(newMember(known), { status: 'lost' });
    state.featureLevel = featureLevel;
    state.configuration = { ...state.configuration, configuration: before };
    guardUnrecordedInstances(state, 1, after);
    return [...state.owners.keys()];
  }
  const whole = (...resources: Resource[]) => ({ ...EMPTY_CONFIGURATION, resources });
  const several = { promotable: 'true', 'promoted-max': '2' };
  const one = { promotable: 'true' };

  test('include a clone that becomes a primitive, and a promoted role newly limited to one instance', () => {
    const before = whole(clone(primitive('a')), clone(primitive('b'), several), clone(primitive('c')));
    const after = whole(primitive('a'), clone(primitive('b'), one), clone(primitive('c'), { x: 'y' }));
    expect(newlyExclusive(before, after, 7)).toEqual(['a', 'b#promoted']);
  });

  test('are none if the clones are unchanged or become less exclusive', () => {
    const before = whole(primitive('a'), clone(primitive('b'), one));
    expect(newlyExclusive(before, whole(primitive('z'), ...before.resources), 7)).toEqual([]);
    expect(newlyExclusive(before, whole(clone(primitive('a')), clone(primitive('b'), several)), 7)).toEqual(
      [],
    );
  });
});
