import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { type Configuration, type Constraint, EMPTY_CONFIGURATION, type Resource } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { ResourceFamilies } from '../../src/graph/independent-part.ts';

const NAMES = ['n1', 'n2', 'n3'];

function prefers(resource: string, node: string): Constraint {
  return { kind: 'location', id: `${resource}-on`, resource, node, score: '100', sets: [], rules: [] };
}

/** Returns a function that counts how often a service has become active since this call. */
function activations(world: InMemoryWorld, service: string): () => number {
  let count = 0;
  world.onActive = (each) => {
    if (each === service) count++;
  };
  return () => count;
}

describe('during a slow start', () => {
  function slowStart(more: readonly Constraint[] = [], slow: Resource = primitive('slow')): InMemoryWorld {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const constraints = [prefers('web', 'n2'), prefers('slow', 'n3'), ...more];
    world.configure('n1', { resources: [primitive('web'), fenceDevice()], constraints });
    world.run(5000, () => world.where('web').length === 1);
    world.run(2000);
    world.slow.set('n3 start slow', 15_000);
    world.configure('n1', { resources: [primitive('web'), slow, fenceDevice()], constraints });
    world.run(2000);
    return world;
  }

  test('an unrelated resource is recovered, and the slow start is not disturbed', () => {
    const world = slowStart();
    const started = activations(world, 'slow');
    world.host('n2').active.delete('web');
    expect(world.run(3000, () => world.where('web').length === 1)).toBe(true);
    expect(world.where('slow')).toEqual([]);
    expect(world.run(20_000, () => world.where('slow').length === 1)).toBe(true);
    world.run(3000);
    expect(started()).toBe(1);
    expect(world.trail.filter((line) => line.endsWith('slow'))).toEqual([]);
  });

  test('the notification after the start is not lost to a transition that began meanwhile', () => {
    const meta = [{ id: 'm', rules: [], pairs: [{ name: 'notify', value: 'true' }] }];
    const world = slowStart([], { kind: 'clone', id: 'slows', meta, params: [], child: primitive('slow') });
    const notified: string[] = [];
    world.onRun = (host, { operation }) => operation === 'notify' && notified.push(host);
    world.host('n2').active.delete('web');
    expect(world.run(3000, () => world.where('web').length === 1)).toBe(true);
    world.run(20_000);
    expect(notified.sort()).toEqual(NAMES);
  });

  test('a resource that is ordered after the starting one waits', () => {
    const first: Constraint = { kind: 'order', id: 'o', first: 'slow', then: 'web', sets: [] };
    const world = slowStart([first]);
    const started = activations(world, 'slow');
    world.host('n2').active.delete('web');
    world.run(5000);
    expect(world.where('web')).toEqual([]);
    expect(world.run(20_000, () => world.where('web').length === 1)).toBe(true);
    expect(started()).toBe(1);
  });
});

describe('resource families', () => {
  const template = { ...primitive('database'), kind: 'template' } as const;
  const configuration = (constraints: readonly Constraint[]) =>
    ({
      ...EMPTY_CONFIGURATION,
      resources: [
        { ...primitive('a'), template: 'database' },
        { ...primitive('b'), template: 'database' },
        primitive('c'),
        { kind: 'bundle', id: 'box', container: { runtime: 'podman', attributes: {} }, storage: [] },
      ],
      templates: [template],
      tags: [{ id: 'shown', members: ['b', 'c'] }],
      constraints,
    }) as unknown as Configuration;
  const order = (first: string, then: string): Constraint => ({
    kind: 'order',
    id: 'o',
    first,
    then,
    sets: [],
  });

  test('resources that only share a template or a tag are independent', () => {
    const families = new ResourceFamilies(configuration([]));
    expect(new Set(['a', 'b', 'c'].map((id) => families.of(id))).size).toBe(3);
  });

  test('an order constraint on a template, tag or bundle joins all the resources that it covers', () => {
    const byTemplate = new ResourceFamilies(configuration([order('database', 'c')]));
    expect(new Set(['a', 'b', 'c'].map((id) => byTemplate.of(id))).size).toBe(1);
    const byTag = new ResourceFamilies(configuration([order('a', 'shown')]));
    expect(new Set(['a', 'b', 'c'].map((id) => byTag.of(id))).size).toBe(1);
    const byBundle = new ResourceFamilies(configuration([order('box', 'c')]));
    expect(byBundle.of('box-podman-0')).toBe(byBundle.of('c'));
    expect(byBundle.of('gone')).toBeUndefined();
  });
});

test('the result of an action is requested again if it was lost', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  let lost = 0;
  world.decode = (to, envelope) => ({
    ...envelope,
    parts: envelope.parts.map((part) => {
      if (to.name !== 'n1' || part.kind !== 'report' || part.results.length === 0 || lost > 0) return part;
      if (!part.histories.some(({ id }) => id === 'web')) return part;
      lost++;
      return { ...part, results: [] };
    }),
  });
  const constraints = [prefers('web', 'n3')];
  world.configure('n1', { resources: [primitive('web')], constraints });
  world.run(3000);
  expect(lost).toBe(1);
  expect(world.where('web')).toEqual(['n3']);
});

test('a restarted daemon with many running services is probed in one round', () => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const ids = Array.from({ length: 80 }, (_, at) => `s${at}`);
  const constraints = ids.map((id) => prefers(id, 'n3'));
  world.configure('n1', { resources: [...ids.map(primitive), fenceDevice()], constraints });
  expect(world.run(60_000, () => ids.every((id) => world.where(id).length === 1))).toBe(true);
  world.run(5000);
  const { policy } = world;
  let computed = 0;
  world.policy = (input) => {
    computed++;
    return policy(input);
  };
  world.kill('n3', false);
  world.boot('n3');
  const isBack = () => world.host('n3').node?.inspect().authority === true;
  expect(world.run(10_000, isBack)).toBe(true);
  world.run(2000);
  expect(computed).toBeLessThan(8);
  expect(ids.filter((id) => world.where(id).join() !== 'n3')).toEqual([]);
});
