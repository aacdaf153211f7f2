// @module-tag system

import { clusterWith, configure, type InMemoryWorld, POWER, serviceOn } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

/** Returns three nodes after n3, which runs `db`, was cut off and could not be fenced. */
function withUnfencedNode(...statements: string[]): InMemoryWorld {
  const world = clusterWith(3, POWER, serviceOn('db', 'n3'), ...statements);
  world.fenceWorks = false;
  world.isolate('n3');
  world.run(30_000);
  return world;
}

const [STOPPED, STARTED] = ['meta target-role=Stopped', 'meta target-role=Started'];
const dummy = (id: string) => `primitive ${id} ocf:test:Dummy op monitor interval=1s`;

describe('while a lost node cannot be fenced', () => {
  test('what it may hold starts nowhere else until it is fenced', () => {
    const world = withUnfencedNode();
    world.run(40_000);
    expect(world.where('db')).toEqual(['n3']);
    world.fenceWorks = true;
    expect(world.run(120_000, () => !world.where('db').includes('n3'))).toBe(true);
    expect(world.run(5000, () => world.where('db').length === 1)).toBe(true);
  });

  test('a group on a healthy node is restarted and moved promptly', () => {
    const members = ['a', 'b', 'c'];
    const world = withUnfencedNode(...members.map(dummy), 'group g a b c', 'location home g 100: n2');
    const allOn = (node: string) => members.every((id) => world.where(id).join() === node);
    world.host('n2').active.delete('a');
    expect(world.run(10_000, () => allOn('n2'))).toBe(true);
    configure(world, 'location home g 100: n1');
    expect(world.run(10_000, () => allOn('n1'))).toBe(true);
    expect(world.where('db')).toEqual(['n3']);
  });

  test('a resource keeps running if its start elsewhere would have to wait', () => {
    const world = withUnfencedNode(serviceOn('web', 'n2'), 'order after Optional: db:stop web:start');
    configure(world, 'location move web 1000: n1');
    world.run(30_000);
    expect(world.where('web')).toHaveLength(1);
  });

  test('a resource that was stopped starts, and the instance of a clone that runs everywhere is restarted', () => {
    const world = withUnfencedNode(dummy('agent'), 'clone agents agent', serviceOn('web', 'n1', STOPPED));
    world.host('n2').active.delete('agent');
    configure(world, serviceOn('web', 'n1', STARTED));
    expect(
      world.run(10_000, () => world.where('web').length === 1 && world.where('agent').includes('n2')),
    ).toBe(true);
  });

  test.each([
    [
      'is ordered after the stop of a resource there',
      [serviceOn('next', 'n1', STARTED), 'order after Mandatory: db:stop next:start'],
    ],
    ['depends on a resource there', [serviceOn('next', 'n1', STARTED), 'order after Mandatory: db next']],
  ])('a resource that %s waits', (_name, statements) => {
    const world = withUnfencedNode(serviceOn('next', 'n1', STOPPED));
    configure(world, ...statements);
    world.run(30_000);
    expect(world.where('next')).toEqual([]);
  });

  test('a clone with a limit gets no instance in place of the one there', () => {
    const world = withUnfencedNode(
      dummy('w'),
      'clone workers w meta clone-max=2',
      'location not-first workers -100: n1',
    );
    world.run(30_000);
    expect(world.where('w')).toEqual(['n2', 'n3']);
  });
});

test('during a slow first attempt, a crashed service is restarted, and a new one waits', () => {
  const world = clusterWith(3, POWER, serviceOn('db', 'n3'), serviceOn('web', 'n2'));
  world.host('n3').active.delete('db');
  world.run(15_000);
  configure(world, 'property fencing-timeout=60s');
  world.fenceMs = { power: 50_000, answer: 0 };
  world.isolate('n3');
  world.run(10_000);
  configure(world, serviceOn('new', 'n1'));
  world.host('n2').active.delete('web');
  world.run(15_000);
  expect(['web', 'db', 'new'].map((id) => world.where(id))).toEqual([['n2'], ['n3'], []]);
});
