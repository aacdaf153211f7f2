import type { Rule } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { cluster, primitive, started, stopped } from '../small-cluster.ts';

/** Pacemaker 3 dropped these settings, but the configurations of older clusters still contain them. */

test('remove-after-stop deletes the history of a stopped resource', () => {
  const { synapses } = computeTransition(
    cluster({
      nodes: [{ name: 'n1', histories: { a: started('a') } }],
      resources: [primitive('a', { 'target-role': 'Stopped' })],
      options: { 'remove-after-stop': 'true' },
    }),
  ).graph;
  expect(synapses.map(({ action }) => action.operation).sort()).toEqual(['delete', 'stop']);
});

test.each([
  ['2100-01-01', 'n2'],
  ['1960-01-01', 'n1'],
])('a location constraint with a lifetime until %s starts the resource on %s', (end, node) => {
  const expressions = [{ kind: 'date', operation: 'lt', end }] as const;
  const lifetime: Rule[] = [{ kind: 'rule', expressions }];
  const [decision] = computeTransition(
    cluster({
      nodes: ['n1', 'n2'].map((name) => ({ name, histories: { a: stopped('a') } })),
      resources: [primitive('a')],
      constraints: [
        { kind: 'location', id: 'l', resource: 'a', node: 'n2', score: '10', sets: [], rules: [], lifetime },
      ],
    }),
  ).decisions;
  expect(decision).toMatchObject({ verb: 'Start', toNode: node });
});
