import type { Clone, Constraint } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { attributes, cluster, primitive, started, stopped } from '../small-cluster.ts';
import { PACEMAKER } from '../transition-queries.ts';

test('sorts the colocations of equal-priority dependents by resource ID', () => {
  const colocation = (id: string, resource: string): Constraint => ({
    kind: 'colocation',
    id,
    resource,
    withResource: 'p',
    score: '10',
    sets: [],
  });
  const resources = [primitive('c'), primitive('b'), primitive('a', { priority: '-1' }), primitive('p')];
  const constraints = [colocation('x1', 'c'), colocation('x2', 'a'), colocation('x3', 'b')];
  const { state } = computeTransition(cluster({ nodes: [{ name: 'n1' }], resources, constraints }));
  const primary = state.allResources.find(({ id }) => id === 'p');
  expect(primary?.colocatedWithThis.map(({ dependent }) => dependent.id)).toEqual(['b', 'c', 'a']);
});

test('runs both of two mutually colocated clones', () => {
  const clone = (id: string, child: string): Clone => ({
    kind: 'clone',
    id,
    meta: [],
    params: [],
    child: primitive(child),
  });
  const together = (resource: string, withResource: string): Constraint => ({
    kind: 'colocation',
    id: `${resource}-${withResource}`,
    resource,
    withResource,
    score: 'INFINITY',
    sets: [],
  });
  const nodes = ['n1', 'n2'].map((name) => ({ name, histories: { a: started('a'), b: stopped('b') } }));
  const resources = [clone('ca', 'a'), clone('cb', 'b')];
  const constraints = [together('ca', 'cb'), together('cb', 'ca')];
  const { decisions } = computeTransition(cluster({ nodes, resources, constraints }));
  expect(decisions.map(({ verb, subject, toNode }) => `${verb} ${subject} ${toNode}`)).toEqual([
    'Start b:0 n1',
    'Start b:1 n2',
  ]);
});

test('does not run a clone that is both colocated and anti-colocated with another', () => {
  const clone = (id: string): Clone => ({
    kind: 'clone',
    id: `${id}-clone`,
    meta: attributes({ interleave: 'true' }),
    params: [],
    child: primitive(id),
  });
  const colocation = (score: string): Constraint => ({
    kind: 'colocation',
    id: score,
    resource: 'b-clone',
    withResource: 'a-clone',
    score,
    sets: [],
  });
  const nodes = [{ name: 'n1' }, { name: 'n2' }];
  const resources = [clone('a'), clone('b')];
  const constraints = [colocation('-INFINITY'), colocation('INFINITY')];
  const { decisions } = computeTransition(cluster({ nodes, resources, constraints }));
  expect(decisions.map(({ subject }) => subject)).toEqual(['a:0', 'a:1']);
});

test('ignores, with a warning, an ordering that names a cloned primitive instead of its clone', () => {
  const child: Clone = { kind: 'clone', id: 'c', meta: [], params: [], child: primitive('a') };
  const order = (id: string, first: string): Constraint => ({
    kind: 'order',
    id,
    first,
    then: 'b',
    sets: [],
  });
  const set: Constraint = {
    kind: 'order',
    id: 'set',
    sets: [{ id: 's', members: ['b', 'a', 'd'], attributes: {} }],
  };
  const inputs = (...constraints: Constraint[]) => {
    const resources = [child, primitive('b'), primitive('d')];
    const { graph, warnings } = computeTransition(
      cluster({ nodes: [{ name: 'n1' }], resources, constraints }),
      PACEMAKER,
    );
    const keys = new Map(graph.synapses.map(({ action }) => [action.id, action.operationKey]));
    const starts = graph.synapses.filter(({ action }) => /^[bd]_start_0/.test(action.operationKey ?? ''));
    return [starts.flatMap((each) => each.inputs.map((id) => keys.get(id))).sort(), warnings.length];
  };
  expect(inputs(order('x', 'c'))).toEqual([['b_monitor_0', 'c_running_0', 'd_monitor_0'], 0]);
  expect(inputs(order('x', 'a'), set)).toEqual([['b_monitor_0', 'd_monitor_0'], 2]);
});

test.each([{}, { site: 'x' }])(
  'assigns the dependent of a clone to the node of an instance, even with node-attribute (%o)',
  (site) => {
    const clone: Clone = {
      kind: 'clone',
      id: 'c',
      meta: attributes({ 'clone-max': '1' }),
      params: [],
      child: primitive('a'),
    };
    const away = { kind: 'location' as const, id: 'l', resource: 'c', node: 'n1', score: '-INFINITY' };
    const constraints: Constraint[] = [
      { ...away, sets: [], rules: [] },
      {
        kind: 'colocation',
        id: 'x',
        resource: 'p',
        withResource: 'c',
        nodeAttribute: 'site',
        score: 'INFINITY',
        sets: [],
      },
    ];
    const nodes = ['n1', 'n2'].map((name) => ({ name, attributes: site }));
    const { state } = computeTransition(cluster({ nodes, resources: [clone, primitive('p')], constraints }));
    expect(state.allResources.find(({ id }) => id === 'p')?.assignedTo?.name).toBe('n2');
  },
);

test('container-attribute-target=host does not attract a resource to a guest whose host is unassigned', () => {
  const known = (name: string, up: readonly string[]) => ({
    name,
    histories: Object.fromEntries(
      ['x', 'y', 'vm', 'g'].map((id) => [id, up.includes(id) ? started(id) : stopped(id)]),
    ),
  });
  const withX = (resource: string): Constraint => ({
    kind: 'colocation',
    id: `${resource}-with-x`,
    score: '50',
    resource,
    withResource: 'x',
    sets: [],
  });
  const avoids: Constraint = {
    kind: 'location',
    id: 'avoids',
    resource: 'vm',
    node: 'n2',
    score: '-INFINITY',
    sets: [],
    rules: [],
  };
  const input = cluster({
    nodes: [known('n2', ['vm', 'g']), known('n3', ['x'])],
    resources: [
      primitive('y'),
      primitive('x', { 'container-attribute-target': 'host' }),
      primitive('vm', { 'remote-node': 'g' }),
    ],
    constraints: [withX('vm'), withX('y'), avoids],
  });
  const guest = {
    id: 'g',
    name: 'g',
    remoteNode: true,
    transientAttributes: [],
    hasHistory: true,
    resources: [],
  };
  const nodes = input.configuration.nodes.map((node) =>
    node.name === 'n3' ? { ...node, score: '-30' } : node,
  );
  const { state } = computeTransition({
    ...input,
    configuration: { ...input.configuration, nodes },
    status: { ...input.status, nodes: [...input.status.nodes, guest] },
  });
  expect(state.allResources.find(({ id }) => id === 'x')?.assignedTo?.name).toBe('n2');
});
