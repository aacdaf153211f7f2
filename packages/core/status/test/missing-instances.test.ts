import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Clone, Constraint } from '@holdfast/model';
import { expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];
const BAN: Constraint = {
  ...{ kind: 'location', id: 'not-n3', resource: 'all', node: 'n3' },
  ...{ score: '-INFINITY', rules: [], sets: [] },
};

function clone(values: Record<string, string>): Clone {
  const pairs = Object.entries(values).map(([name, value]) => ({ id: name, name, value }));
  return {
    kind: 'clone',
    id: 'all',
    child: primitive('web'),
    meta: [{ id: 'm', rules: [], pairs }],
    params: [],
  };
}

const byNode = [
  { nodes: ['n1', 'n2'], why: 'the node cannot run any more instances' },
  { nodes: ['n3'], why: expect.stringContaining('banned by not-n3') },
];

test.each([
  [
    'true',
    [{ resource: 'web:2', reason: expect.stringContaining('n3: banned by not-n3'), reasonParts: { byNode } }],
  ],
  ['false', undefined],
])(
  'an instance that cannot be placed is reported as missing only in a unique clone (globally-unique=%s)',
  (unique, missing) => {
    const world = new InMemoryWorld();
    const resource = () => world.leader()?.node?.status()?.resources[0];
    bootCluster(world, NAMES);
    const all = clone({ 'globally-unique': unique, 'clone-max': '3' });
    world.configure('n1', { resources: [all], constraints: [BAN] });
    world.run(5000);
    const web = resource();
    expect([web?.role, web?.nodes, web?.missing]).toEqual(['Started', ['n1', 'n2'], missing]);
    expect(web?.sinceMs).toEqual(missing && expect.any(Number));
    world.configure('n1', { resources: [all], constraints: [{ ...BAN, score: '0' }] });
    world.run(5000);
    expect(resource()).not.toHaveProperty('missing');
    expect(resource()).not.toHaveProperty('sinceMs');
  },
);
