import type { Bundle, Clone, Constraint, Group, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { bundle } from '../collective-resources.ts';
import { colocation } from '../constraints.ts';
import { attributes, cluster, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

const needing = (id: string, cpu: string, meta: Record<string, string> = {}): Primitive =>
  primitive(id, meta, { utilization: attributes({ cpu }) });
const node = (name: string, cpu: string, up: readonly string[] = [], down: readonly string[] = []) => ({
  name,
  utilization: { cpu },
  histories: Object.fromEntries([
    ...up.map((id) => [id, started(id)]),
    ...down.map((id) => [id, stopped(id)]),
  ]),
});

function assignments(
  input: ReturnType<typeof cluster>,
  options = PACEMAKER,
): Record<string, string | undefined> {
  const { state } = computeTransition(input, options);
  return Object.fromEntries(state.allResources.map((each) => [each.id, each.assignedTo?.name]));
}

describe('node capacity', () => {
  const options = { 'placement-strategy': 'utilization' };
  const resources = [needing('a', '2'), needing('b', '3')];

  test.each([
    { score: undefined, chosen: 'n1' },
    { score: '-1', chosen: 'n2' },
  ])(
    'on a tie, keeps a resource on its smaller node unless the node score is negative (score $score)',
    ({ score, chosen }) => {
      const nodes = [node('n1', '2', ['a']), node('n2', '9', [], ['a'])];
      const located = (name: string) =>
        ({
          kind: 'location',
          id: name,
          resource: 'a',
          node: name,
          score: 'INFINITY',
          sets: [],
          rules: [],
        }) as const;
      const constraints = [located('n1'), located('n2')];
      const balanced = { 'placement-strategy': 'balanced' };
      const input = cluster({ nodes, resources: [primitive('a')], constraints, options: balanced });
      const [first, ...others] = input.configuration.nodes;
      const scored = [{ ...first!, ...(score && { score }) }, ...others];
      expect(assignments({ ...input, configuration: { ...input.configuration, nodes: scored } })).toEqual({
        a: chosen,
      });
    },
  );

  test('ignores the capacity of a node with a negative score when fitting colocated resources', () => {
    const nodes = [node('n1', '2', [], ['a', 'b']), node('n2', '9', [], ['a', 'b'])];
    const avoided = { kind: 'location', id: 'l', resource: 'a', node: 'n2', score: '-100' } as const;
    const constraints = [colocation('b', 'a'), { ...avoided, sets: [], rules: [] }];
    // Both resources would fit only on n2, which `a` avoids, so only the utilization of `a` counts.
    expect(assignments(cluster({ nodes, resources, constraints, options }))).toEqual({
      a: 'n1',
      b: undefined,
    });
  });

  test('does not prefer a node with more free capacity to the current node', () => {
    const nodes = [node('n1', '9', [], ['a']), node('n2', '4', ['a'])];
    const sticky = [needing('a', '2', { 'resource-stickiness': '1' })];
    expect(assignments(cluster({ nodes, resources: sticky, options }))).toEqual({ a: 'n2' });
    const loose = [needing('a', '2')];
    expect(assignments(cluster({ nodes, resources: loose, options }))).toEqual({ a: 'n2' });
  });

  test('bans nodes that lack the capacity for all mandatorily colocated resources', () => {
    const nodes = [node('n1', '4'), node('n2', '5')];
    const constraints = [colocation('b', 'a')];
    expect(assignments(cluster({ nodes, resources, constraints, options }))).toEqual({ a: 'n2', b: 'n2' });
  });

  test('moves a group to make room for a non-critical member only in Pacemaker mode', () => {
    const members = [needing('a', '2'), needing('b', '3', { critical: 'false' })];
    const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
    const input = cluster({ nodes: [node('n1', '4', ['a']), node('n2', '9')], resources: [pair], options });
    expect(assignments(input)).toMatchObject({ a: 'n2', b: 'n2' });
    expect(assignments(input, HOLDFAST)).toMatchObject({ a: 'n1', b: undefined });
  });

  test('counts only one instance of a clone towards the utilization of colocated resources', () => {
    const pair: Clone = {
      kind: 'clone',
      id: 'pair',
      meta: attributes({ 'clone-max': '2' }),
      params: [],
      child: needing('a', '2'),
    };
    // Each node has capacity for `b` and one instance, but not for `b` and two instances.
    const nodes = [node('n1', '5', ['a']), node('n2', '5'), node('n3', '6')];
    const constraints = [colocation('b', 'pair')];
    const input = cluster({ nodes, resources: [pair, needing('b', '3')], constraints, options });
    expect(assignments(input)).toMatchObject({ 'a:0': 'n1', 'a:1': 'n2' });
  });

  test('mutually anti-colocated resources do not alternate on the last node by default', () => {
    const constraints = [colocation('a', 'b', '-INFINITY'), colocation('b', 'a', '-INFINITY')];
    const place = (active: string, idle: string, more = PACEMAKER) => {
      const input = cluster({ nodes: [node('n1', '9', [active], [idle])], resources, constraints, options });
      const { state } = computeTransition(input, more);
      return state.allResources.filter(({ assignedTo }) => assignedTo).map(({ id }) => id);
    };
    expect([place('a', 'b', HOLDFAST), place('b', 'a', HOLDFAST)]).toEqual([['a'], ['b']]);
    expect([place('a', 'b'), place('b', 'a')]).toEqual([['b'], ['a']]);
  });

  test.each(['Unpromoted', 'Stopped'])(
    'ignores the utilization of a dependent that is colocated only in role %s',
    (role) => {
      const nodes = [node('n1', '4'), node('n2', '5')];
      const constraints = [{ ...colocation('b', 'a'), role }];
      expect(assignments(cluster({ nodes, resources, constraints, options })).a).toBe('n1');
    },
  );

  test('a configured capacity overrides the transient one', () => {
    const input = cluster({ nodes: [node('n1', '2')], resources: [needing('a', '2')], options });
    const states = input.status.nodes.map((each) => ({
      ...each,
      transientUtilization: attributes({ cpu: '1', disk: '7' }),
    }));
    const { state } = computeTransition({ ...input, status: { ...input.status, nodes: states } });
    expect(Object.fromEntries(state.nodes[0]?.utilization ?? [])).toEqual({ cpu: 2, disk: 7 });
  });

  test('prefers the node with the most free capacity if no node fits all colocated resources', () => {
    const nodes = [node('n1', '2'), node('n2', '3')];
    const constraints = [colocation('b', 'a')];
    expect(assignments(cluster({ nodes, resources, constraints, options })).a).toBe('n2');
  });

  test('leaves a resource assigned to a guest node that cannot start yet, regardless of its capacity', () => {
    const vm = primitive('vm', { 'remote-node': 'g' });
    const nodes = [{ ...node('n1', '9'), online: false }];
    const input = cluster({ nodes, resources: [vm, needing('a', '2')], options });
    expect(assignments(input)).toEqual({ vm: undefined, g: undefined, a: 'g' });
    // The resource also stays assigned when the cluster node is online but too small for it and the VM.
    const small = node('n1', '1', ['c']);
    const resources = [needing('vm', '2', { 'remote-node': 'g' }), primitive('c'), needing('a', '3')];
    expect(assignments(cluster({ nodes: [small], resources, options }))).toMatchObject({ c: 'n1', a: 'g' });
  });

  test('resources that swap nodes by live migration do not deadlock', () => {
    const migrating = ['a', 'b'].map((id) => needing(id, '2', { 'allow-migrate': 'true' }));
    const nodes = [node('n1', '3', ['a'], ['b']), node('n2', '3', ['b'], ['a'])];
    const constraints = [
      { kind: 'location' as const, id: 'la', resource: 'a', node: 'n2', score: '100', sets: [], rules: [] },
      { kind: 'location' as const, id: 'lb', resource: 'b', node: 'n1', score: '100', sets: [], rules: [] },
    ];
    const { synapses } = computeTransition(
      cluster({ nodes, resources: migrating, constraints, options }),
    ).graph;
    const byId = new Map(synapses.map((each) => [each.action.id, each]));
    const done = new Set<number>();
    for (let round = 0; round < synapses.length; round++) {
      for (const { action, inputs } of byId.values())
        if (inputs.every((id) => done.has(id))) done.add(action.id);
    }
    expect(done.size).toBe(synapses.length);
    expect(synapses.map(({ action }) => action.operation)).toContain('migrate_to');
  });
});

describe('non-transitive capacity comparisons', () => {
  // Matches `crm_simulate`: node3 has more capacity than node1, the other pairs tie and are decided by name, and node
  // IDs determine the iteration order.
  test("are resolved in Pacemaker's node order", () => {
    const capacities = { node1: { cpu: '4' }, node2: { cpu: '2', memory: '4' }, node3: { cpu: '8' } };
    const nodes = Object.entries(capacities).map(([name, utilization]) => ({ name, utilization }));
    const options = { 'placement-strategy': 'balanced' };
    expect(assignments(cluster({ nodes, resources: [primitive('a')], options }))).toEqual({ a: 'node3' });
  });
});

describe('anti-colocated resources', () => {
  test('one starts on a node only after the other has stopped there', () => {
    const nodes = [node('n1', '9', ['a'], ['b'])];
    const resources = [primitive('a', { 'target-role': 'Stopped' }), primitive('b')];
    const constraints = [colocation('b', 'a', '-INFINITY')];
    const { synapses } = computeTransition(cluster({ nodes, resources, constraints })).graph;
    const stop = synapses.find(({ action }) => action.operationKey === 'a_stop_0');
    const start = synapses.find(({ action }) => action.operationKey === 'b_start_0');
    expect(start?.inputs).toEqual([stop?.action.id]);
  });
});

test('an explicit ordering of anti-colocated resources also applies across nodes', () => {
  const start = (constraints: readonly Constraint[]) => {
    const nodes = [node('n1', '9', ['a'], ['b']), node('n2', '9', [], ['a', 'b'])];
    const resources = [primitive('a', { 'target-role': 'Stopped' }), primitive('b')];
    const located = { kind: 'location', id: 'l', resource: 'b', node: 'n2', score: '1', sets: [], rules: [] };
    const all = [...constraints, colocation('b', 'a', '-INFINITY'), located as Constraint];
    const { synapses } = computeTransition(cluster({ nodes, resources, constraints: all })).graph;
    const idOf = (key: string) => synapses.find(({ action }) => action.operationKey === key);
    return idOf('b_start_0')?.inputs.includes(idOf('a_stop_0')?.action.id ?? -1);
  };
  const order = { kind: 'order', id: 'o', first: 'a', firstAction: 'stop', then: 'b', thenAction: 'start' };
  expect(start([])).toBe(false);
  expect(start([{ ...order, sets: [] } as Constraint])).toBe(true);
});

describe('placement strategies', () => {
  const resources = ['a', 'b', 'c'].map((id) => needing(id, '2'));
  const placed = (strategy: string) =>
    assignments(
      cluster({
        nodes: [node('n1', '4'), node('n2', '8')],
        resources,
        options: { 'placement-strategy': strategy },
      }),
    );

  test('default balances by resource count and ignores capacity', () => {
    expect(placed('default')).toEqual({ a: 'n1', b: 'n2', c: 'n1' });
    const small = cluster({ nodes: [node('n1', '1')], resources: [needing('a', '2')] });
    expect(assignments(small)).toEqual({ a: 'n1' });
  });

  test('utilization balances by resource count among the nodes with enough capacity', () => {
    expect(placed('utilization')).toEqual({ a: 'n1', b: 'n2', c: 'n1' });
    const small = cluster({
      nodes: [node('n1', '1'), node('n2', '2')],
      resources: [needing('a', '2'), needing('b', '2')],
      options: { 'placement-strategy': 'utilization' },
    });
    expect(assignments(small)).toEqual({ a: 'n2', b: undefined });
  });

  test('balanced chooses the node with the most free capacity', () => {
    expect(placed('balanced')).toEqual({ a: 'n2', b: 'n2', c: 'n1' });
  });

  test("balanced counts an unmanaged resource's use of a capacity that the node does not define", () => {
    const guest = needing('a', '1', { 'is-managed': 'false' });
    const taking = { ...guest, utilization: attributes({ cpu: '1', memory: '2' }) };
    const nodes = [node('n1', '4', ['a']), node('n2', '2')];
    const balanced = { 'placement-strategy': 'balanced' };
    const input = cluster({ nodes, resources: [taking, primitive('b')], options: balanced });
    expect(assignments(input)).toEqual({ a: 'n1', b: 'n2' });
  });

  test('assigns first the resource that scores higher on the best node, taking node scores into account', () => {
    const order = (scores: Record<string, string>): string[] => {
      const input = cluster({
        nodes: [node('n1', '9'), node('n2', '9')],
        resources: [primitive('b'), primitive('a')],
        constraints: [
          colocation('a', 'b'),
          { kind: 'location', id: 'l', resource: 'a', node: 'n2', score: '10', sets: [], rules: [] },
          { kind: 'location', id: 'm', resource: 'a', node: 'n1', score: '-5', sets: [], rules: [] },
        ],
        options: { 'placement-strategy': 'minimal' },
      });
      const nodes = input.configuration.nodes.map((each) => ({
        ...each,
        score: scores[each.name ?? ''] ?? '0',
      }));
      const { state } = computeTransition({ ...input, configuration: { ...input.configuration, nodes } });
      return state.resources.map(({ id }) => id);
    };
    expect(order({})).toEqual(['b', 'a']);
    expect(order({ n1: '-30' })).toEqual(['a', 'b']);
  });

  test('minimal fills one node before using the next', () => {
    expect(placed('minimal')).toEqual({ a: 'n1', b: 'n1', c: 'n2' });
  });
});

describe('assignment order with a placement strategy', () => {
  const sticky = (id: string, score: string): Primitive => primitive(id, { 'resource-stickiness': score });
  const members = [sticky('g1', '300'), sticky('g2', '1000')];
  const group: Group = { kind: 'group', id: 'g', meta: [], params: [], members };
  const first = (stickiness: string): string | undefined => {
    const up = Object.fromEntries(['a', 'b', 'g1', 'g2'].map((id) => [id, started(id)]));
    const resources = [sticky('a', '7'), sticky('b', stickiness), group];
    const constraints = [colocation('a', 'g', '500000')];
    const options = { 'placement-strategy': 'utilization' };
    const { state } = computeTransition(
      cluster({ nodes: [{ name: 'n1', histories: up }], resources, constraints, options }),
    );
    return state.resources.find(({ id }) => id !== 'g')?.id;
  };

  test("a dependent of a group inherits the score of the group's first member", () => {
    // The score of `a` is 157: its own stickiness of 7 plus half of the first member's 300.
    expect([first('156'), first('158')]).toEqual(['a', 'b']);
  });

  test('a bundle does not count as active on a node where only a leftover connection runs', () => {
    const web: Bundle = {
      kind: 'bundle',
      id: 'web',
      meta: [],
      params: [],
      container: { runtime: 'podman', attributes: { image: 'x' } },
      network: { attributes: { 'control-port': '3121' }, portMappings: [] },
      storage: [],
      child: primitive('app'),
    };
    const nodes = [{ name: 'n1', histories: { 'web-0': started('web-0'), a: started('a') } }];
    const options = { 'placement-strategy': 'balanced' };
    const { state } = computeTransition(cluster({ nodes, resources: [web, primitive('a')], options }));
    expect(state.resources.map(({ id }) => id)).toEqual(['a', 'web']);
  });
});

test('a bundle with only an active connection does not take capacity from a running resource', () => {
  const web = bundle('web', needing('app', '2'), { replicas: '1' });
  const input = cluster({
    nodes: [node('n1', '2', ['web-0', 'a'])],
    resources: [web, needing('a', '2')],
    options: { 'placement-strategy': 'utilization' },
  });
  expect(assignments(input)).toMatchObject({ a: 'n1', 'web-podman-0': undefined });
});

test('sums the utilization of all dependents of a bundle that is already assigned', () => {
  const bundle: Bundle = {
    kind: 'bundle',
    id: 'web',
    meta: [],
    params: [],
    container: { runtime: 'docker', attributes: { image: 'x', replicas: '2' } },
    storage: [],
  };
  const input = cluster({
    nodes: [node('n1', '1'), node('n2', '2')],
    resources: [primitive('a'), needing('b', '3'), bundle],
    constraints: [colocation('a', 'web'), colocation('b', 'web')],
    options: { 'placement-strategy': 'minimal' },
  });
  expect(assignments(input)).toMatchObject({ a: 'n2', b: undefined });
});

test('sums utilization along a colocation chain whose middle resource is already assigned', () => {
  const input = cluster({
    nodes: [node('n1', '4', ['a']), node('n2', '7')],
    resources: [needing('b', '4'), primitive('a'), needing('c', '4')],
    constraints: [
      colocation('b', 'a'),
      colocation('c', 'b'),
      { ...colocation('a', 'b'), id: 'liked', score: '500' },
    ],
    options: { 'placement-strategy': 'balanced' },
  });
  expect(assignments(input)).toMatchObject({ a: 'n1', b: 'n2', c: undefined });
});

test('sums the utilization of the dependents of an assigned primary, also with node-attribute', () => {
  const alike = { nodeAttribute: 'site' };
  const input = cluster({
    nodes: [node('n1', '12'), node('n2', '9')],
    resources: [
      needing('y', '2', { priority: '9' }),
      needing('a', '5', { priority: '8' }),
      needing('b', '5', { priority: '7' }),
    ],
    constraints: [colocation('a', 'y', 'INFINITY', alike), colocation('b', 'y', 'INFINITY', alike)],
    options: { 'placement-strategy': 'utilization' },
  });
  // By resource count alone, `a` would be assigned to n2.
  expect(assignments(input)).toEqual({ y: 'n1', a: 'n1', b: 'n2' });
});

describe('the utilization of a colocated group', () => {
  const grouped = (collocated: string, second: Primitive): Group => ({
    kind: 'group',
    id: 'pair',
    meta: attributes({ collocated }),
    params: [],
    members: [primitive('m1'), second],
  });
  const placeOfA = (group: Group, more: readonly Primitive[], constraints: readonly Constraint[]) =>
    assignments(
      cluster({
        nodes: [node('n1', '1'), node('n2', '4')],
        resources: [primitive('a'), group, ...more],
        constraints: [colocation('pair', 'a'), ...constraints],
        options: { 'placement-strategy': 'minimal' },
      }),
    ).a;

  test('includes the mandatory primaries and dependents of its members', () => {
    const group = grouped('true', primitive('m2'));
    const big = [needing('big', '3')];
    expect(placeOfA(group, big, [])).toBe('n1');
    expect(placeOfA(group, big, [colocation('m2', 'big')])).toBe('n2');
    expect(placeOfA(group, big, [colocation('big', 'm2')])).toBe('n2');
    expect(placeOfA(group, big, [colocation('m2', 'big', '100')])).toBe('n1');
  });

  test('includes only the first member if collocated=false', () => {
    expect(placeOfA(grouped('true', needing('m2', '3')), [], [])).toBe('n2');
    expect(placeOfA(grouped('false', needing('m2', '3')), [], [])).toBe('n1');
  });
});

test.each([
  ['a primitive', needing('a', '2'), '3'],
  [
    'a group',
    { kind: 'group', id: 'g', meta: [], params: [], members: [needing('a', '1'), needing('c', '1')] },
    '3',
  ],
] as const)(
  'explains that a node which a later resource has filled lacks capacity for %s',
  (_, first, cpu) => {
    const home = (resource: string, name: string) =>
      ({ kind: 'location', id: resource, resource, node: name, score: '100', sets: [], rules: [] }) as const;
    const whyNot = (strategy: string) =>
      computeTransition(
        cluster({
          nodes: [node('n1', cpu), node('n2', cpu)],
          resources: [first, needing('b', '2', { priority: '-1' })],
          constraints: [home(first.id, 'n1'), home('b', 'n2')],
          options: { 'placement-strategy': strategy },
        }),
      ).explanation.find(({ resource }) => resource === 'a')?.nodes[1]?.whyNot;
    expect(whyNot('utilization')).toBe('the node has insufficient free capacity, and n1 has a higher score');
    expect(whyNot('default')).toBe('n1 has a higher score');
  },
);
