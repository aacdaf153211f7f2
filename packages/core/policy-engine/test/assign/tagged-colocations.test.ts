import type { Constraint } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { attributes, cluster, primitive } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

test('honors node-attribute in a colocation with a tag except in Pacemaker mode', () => {
  const prefers = (resource: string, node: string): Constraint => ({
    kind: 'location',
    id: `${resource}-${node}`,
    resource,
    node,
    score: '100',
    sets: [],
    rules: [],
  });
  const { configuration, ...rest } = cluster({
    nodes: [{ name: 'n1' }, { name: 'n2' }],
    resources: [primitive('disk'), primitive('app')],
    constraints: [prefers('disk', 'n1'), prefers('app', 'n2')],
  });
  const place = (withResource: string, options = PACEMAKER): string | undefined => {
    const site: Constraint = {
      kind: 'colocation',
      id: 'site',
      score: 'INFINITY',
      resource: 'app',
      withResource,
      nodeAttribute: 'site',
      sets: [],
    };
    const input = {
      ...rest,
      configuration: {
        ...configuration,
        nodes: configuration.nodes.map((node) => ({ ...node, attributes: attributes({ site: 'a' }) })),
        constraints: [...configuration.constraints, site],
        tags: [{ id: 'storage', members: ['disk'] }],
      },
    };
    const { state } = computeTransition(input, options);
    return state.allResources.find(({ id }) => id === 'app')?.assignedTo?.name;
  };
  expect(place('disk')).toBe('n2');
  expect(place('storage', HOLDFAST)).toBe('n2');
  // Pacemaker drops `node-attribute` when it expands the tag.
  expect(place('storage')).toBe('n1');
});
