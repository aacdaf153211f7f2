import type { Constraint, Group, Resource } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { bundle, clone } from '../collective-resources.ts';
import { colocation, location } from '../constraints.ts';
import { cluster, primitive, up } from '../small-cluster.ts';
import { PACEMAKER } from '../transition-queries.ts';

describe('a resource colocated with a role', () => {
  const store = clone('store-clone', primitive('store'), { promotable: 'true' });
  const nodes = [{ name: 'n1' }, { name: 'n2', attributes: { 'master-store': '3' } }];
  const place = (score: string, role: string, withRole: string): string | undefined => {
    const constraint: Constraint = {
      kind: 'colocation',
      id: 'c',
      resource: 'web',
      withResource: 'store-clone',
      role,
      withRole,
      score,
      sets: [],
    };
    const resources: Resource[] = [primitive('web'), store];
    const { state } = computeTransition(cluster({ nodes, resources, constraints: [constraint] }));
    return state.allResources.find(({ id }) => id === 'web')?.assignedTo?.name;
  };

  test("follows the primary's role regardless of its own role in the constraint", () => {
    expect(place('100', 'Unpromoted', 'Promoted')).toBe('n2');
    expect(place('INFINITY', 'Unpromoted', 'Promoted')).toBe('n2');
    expect(place('100', 'Promoted', 'Promoted')).toBe('n2');
    expect(place('-INFINITY', 'Promoted', 'Unpromoted')).toBe('n2');
  });

  test('ignores a negative score that would apply to every node', () => {
    // Each node gets an unpromoted instance.
    const constraint: Constraint = {
      kind: 'colocation',
      id: 'c',
      resource: 'web',
      withResource: 'store-clone',
      withRole: 'Unpromoted',
      score: '-100',
      sets: [],
    };
    const input = cluster({
      nodes: [{ name: 'n1' }, { name: 'n2' }],
      resources: [primitive('web'), store],
      constraints: [constraint],
    });
    const { state } = computeTransition(input);
    const web = state.allResources.find(({ id }) => id === 'web');
    expect(web?.allowed.scores.slice(0, 2)).toEqual([0, 0]);
  });

  test('does not follow the primary if the mandatory colocation applies only to its own promoted role', () => {
    expect(place('INFINITY', 'Promoted', 'Promoted')).toBe('n1');
  });

  test('is not held on its node by an unmanaged instance, which did not choose that node', () => {
    const unmanaged = primitive('store', { 'is-managed': 'false' });
    const input = cluster({
      nodes: [
        { name: 'n1', histories: up('store') },
        { name: 'n2', histories: up('store', 'web') },
      ],
      resources: [primitive('web'), clone('store-clone', unmanaged, { promotable: 'true' })],
      constraints: [
        colocation('web', 'store-clone', 'INFINITY', { withRole: 'Unpromoted' }),
        location('web', 'n1', '10'),
      ],
    });
    const { state } = computeTransition(input);
    expect(state.allResources.find(({ id }) => id === 'web')?.assignedTo?.name).toBe('n1');
  });

  test('takes its score on a node from the first member of the group instance there', () => {
    const first = primitive('first', { 'target-role': 'Unpromoted', 'resource-stickiness': '5' });
    const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members: [first] };
    const constraint: Constraint = {
      kind: 'colocation',
      id: 'c',
      resource: 'web',
      withResource: 'pair-clone',
      withRole: 'Unpromoted',
      score: 'INFINITY',
      sets: [],
    };
    const input = cluster({
      nodes: [
        { name: 'n1', histories: up('first') },
        { name: 'n2', attributes: { 'master-first': '7' } },
      ],
      resources: [primitive('web'), clone('pair-clone', pair, { promotable: 'true' })],
      constraints: [constraint],
    });
    const { state } = computeTransition(input);
    const web = state.allResources.find(({ id }) => id === 'web');
    expect(web?.allowed.scores.slice(0, 2)).toEqual([5, 0]);
  });
});

test('keeps an instance assigned to a replica that has no host when its promoted role is colocated with the bundle', () => {
  const input = cluster({
    nodes: [{ name: 'n1' }],
    resources: [
      bundle('b', primitive('inner'), { replicas: '2' }),
      clone('c', primitive('a'), { promotable: 'true' }),
    ],
    constraints: [
      colocation('c', 'b', 'INFINITY', { role: 'Promoted' }),
      ...['n1', 'b-0', 'b-1'].map((node) => location('c', node, '10')),
    ],
  });
  const { decisions } = computeTransition(input, PACEMAKER);
  const own = decisions.filter(({ subject }) => subject.startsWith('a:'));
  expect(own.map(({ verb, toNode }) => `${verb} ${toNode}`)).toEqual([
    'Start b-0',
    'Start b-1',
    'Promote n1',
  ]);
});
