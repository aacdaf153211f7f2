import type { Resource, ResourceSet } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { attributes, cluster, operation, primitive, started } from '../small-cluster.ts';

const NODES = [{ name: 'n1' }, { name: 'n2' }, { name: 'n3' }];
const RESOURCES = ['a', 'b', 'c', 'd'].map((id) => primitive(id));

function sets(...members: string[][]): ResourceSet[] {
  return members.map((each, index) => ({ id: `s${index}`, members: each, attributes: {} }));
}

/** Returns the node on which each resource starts. */
function placed(
  constraint: Parameters<typeof cluster>[0]['constraints'],
): Record<string, string | undefined> {
  const input = cluster({ nodes: NODES, resources: RESOURCES, constraints: constraint ?? [] });
  return Object.fromEntries(
    computeTransition(input).decisions.map(({ subject, toNode }) => [subject, toNode]),
  );
}

test('a ticket constraint applies only to the set members listed before a missing resource', () => {
  const constraint = { kind: 'ticket' as const, id: 't', ticket: 'T', sets: sets(['a', 'gone', 'b'], ['c']) };
  expect(Object.keys(placed([constraint]))).toEqual(['b', 'c', 'd']);
});

test('a location constraint applies only to the set members listed before a missing resource', () => {
  const constraint = {
    kind: 'location' as const,
    id: 'l',
    node: 'n3',
    score: 'INFINITY',
    rules: [],
    sets: sets(['a', 'gone', 'b'], ['c']),
  };
  expect(placed([constraint])).toMatchObject({ a: 'n3', b: 'n1', c: 'n2' });
});

test('a colocation set ends at a missing resource', () => {
  const together = (...members: string[][]) => [
    { kind: 'colocation' as const, id: 'c', score: 'INFINITY', sets: sets(...members) },
  ];
  expect(placed(together(['a', 'b', 'gone', 'c']))).toMatchObject({ a: 'n1', b: 'n1', c: 'n2' });
  // Adjacent sets are linked through their first or last members, if those exist.
  expect(placed(together(['a', 'gone'], ['b', 'c']))).toMatchObject({ a: 'n1', b: 'n1', c: 'n1' });
  expect(placed(together(['gone', 'a'], ['b', 'c']))).toMatchObject({ a: 'n1', b: 'n2', c: 'n2' });
});

test('an ordering ignores the rest of the constraint from a set that names a missing resource', () => {
  const input = cluster({
    nodes: NODES,
    resources: RESOURCES,
    constraints: [{ kind: 'order', id: 'o', sets: sets(['a', 'b'], ['c', 'd', 'gone']) }],
  });
  const { graph, warnings } = computeTransition(input);
  const keys = new Map(graph.synapses.map(({ action }) => [action.id, action.operationKey]));
  const orders = graph.synapses.flatMap(({ action, inputs }) =>
    inputs.map((each) => `${keys.get(each)} > ${action.operationKey}`),
  );
  expect(orders.filter((each) => /start.*start/.test(each))).toEqual(['a_start_0 > b_start_0']);
  expect(warnings).toEqual(["Ignoring the rest of constraint 'o' because 'gone' does not exist"]);
});

test('a tag with a missing member is treated as a missing resource in a set', () => {
  const withTag = (members: string[]): string[] => {
    const constraint = { kind: 'ticket' as const, id: 't', ticket: 'T', sets: sets(['a', 'tag', 'b']) };
    const input = cluster({ nodes: NODES, resources: RESOURCES, constraints: [constraint] });
    const configuration = { ...input.configuration, tags: [{ id: 'tag', members }] };
    return computeTransition({ ...input, configuration }).decisions.map(({ subject }) => subject);
  };
  expect(withTag(['c'])).toEqual(['d']);
  expect(withTag(['c', 'gone'])).toEqual(['b', 'c', 'd']);
});

describe('a resource whose template does not exist', () => {
  const odd = primitive('x', {}, { template: 'gone' });
  const starts = (resource: Resource): string[] =>
    computeTransition(cluster({ nodes: [{ name: 'n1' }], resources: [resource] })).decisions.map(
      ({ subject }) => subject,
    );

  test('is ignored, whether or not it is cloned', () => {
    expect(starts(odd)).toEqual([]);
    expect(starts({ kind: 'clone', id: 'c', meta: [], params: [], child: odd })).toEqual([]);
  });

  test('is omitted from its group', () => {
    const group = { kind: 'group' as const, id: 'g', meta: [], params: [] };
    expect(starts({ ...group, members: [odd, primitive('a')] })).toEqual(['a']);
    expect(starts({ ...group, members: [odd] })).toEqual([]);
  });
});

test('a promotable clone of a group keeps only the members that can be promoted', () => {
  const members = [primitive('a'), primitive('b', {}, { class: 'lsb' })];
  const child = { kind: 'group' as const, id: 'g', meta: [], params: [], members };
  const clone = {
    kind: 'clone' as const,
    id: 'c',
    meta: attributes({ promotable: 'true' }),
    params: [],
    child,
  };
  const input = cluster({ nodes: [{ name: 'n1' }], resources: [clone] });
  expect(computeTransition(input).decisions.map(({ subject }) => subject)).toEqual(['a:0']);
});

test('a cloned resource does not create a guest node', () => {
  const child = primitive('vm', { 'remote-node': 'guest' });
  const input = cluster({
    nodes: [{ name: 'n1' }],
    resources: [{ kind: 'clone', id: 'c', meta: [], params: [], child }, primitive('a')],
  });
  const { state, decisions } = computeTransition(input);
  expect(state.nodes.map(({ name }) => name)).toEqual(['n1']);
  expect(decisions.map(({ subject }) => subject)).toEqual(['vm:0', 'a']);
});

test('completes a live migration to a node that is no longer configured', () => {
  const endpoints = { migrateSource: 'n1', migrateTarget: 'n2' };
  const to = { ...operation('v', 'migrate_to', 3), ...endpoints };
  const from = { ...operation('v', 'migrate_from', 4), ...endpoints };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { v: [...started('v'), to] } },
      { name: 'n2', histories: { v: [from] } },
    ],
    resources: [primitive('v', { 'allow-migrate': 'true' })],
  });
  const nodes = input.configuration.nodes.filter(({ name }) => name === 'n1');
  const { decisions } = computeTransition({ ...input, configuration: { ...input.configuration, nodes } });
  expect(decisions).toMatchObject([{ verb: 'Restart', subject: 'v' }]);
});
