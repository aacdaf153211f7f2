import type { Bundle, Clone, Constraint, Group, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../src/index.ts';
import { colocation } from './constraints.ts';
import { bundle } from './containers.ts';
import { HOLDFAST, PACEMAKER } from './planned.ts';
import { attributes, cluster, primitive, started, stopped } from './small-cluster.ts';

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

function places(input: ReturnType<typeof cluster>, options = PACEMAKER): Record<string, string | undefined> {
  const { state } = computeTransition(input, options);
  return Object.fromEntries(state.allResources.map((each) => [each.id, each.assignedTo?.name]));
}

describe('capacity', () => {
  const options = { 'placement-strategy': 'utilization' };
  const resources = [needing('a', '2'), needing('b', '3')];

  test.each([
    { score: undefined, chosen: 'n1' },
    { score: '-1', chosen: 'n2' },
  ])(
    'it stays where all is equal but the room, if its node is worth $score by itself',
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
      expect(places({ ...input, configuration: { ...input.configuration, nodes: scored } })).toEqual({
        a: chosen,
      });
    },
  );

  test('a node that is avoided has no room for all that must be together', () => {
    const nodes = [node('n1', '2', [], ['a', 'b']), node('n2', '9', [], ['a', 'b'])];
    const avoided = { kind: 'location', id: 'l', resource: 'a', node: 'n2', score: '-100' } as const;
    const constraints = [colocation('b', 'a'), { ...avoided, sets: [], rules: [] }];
    // All of it would only fit on n2, where it is not wanted: so a alone counts.
    expect(places(cluster({ nodes, resources, constraints, options }))).toEqual({ a: 'n1', b: undefined });
  });

  test('a node with more room than needed is not preferred to the current one', () => {
    const nodes = [node('n1', '9', [], ['a']), node('n2', '4', ['a'])];
    const sticky = [needing('a', '2', { 'resource-stickiness': '1' })];
    expect(places(cluster({ nodes, resources: sticky, options }))).toEqual({ a: 'n2' });
    const loose = [needing('a', '2')];
    expect(places(cluster({ nodes, resources: loose, options }))).toEqual({ a: 'n2' });
  });

  test('nodes without room for all that must be together are out', () => {
    const nodes = [node('n1', '4'), node('n2', '5')];
    const constraints = [colocation('b', 'a')];
    expect(places(cluster({ nodes, resources, constraints, options }))).toEqual({ a: 'n2', b: 'n2' });
  });

  test('a group moves to get room for a member that is not critical, but not in a running cluster', () => {
    const members = [needing('a', '2'), needing('b', '3', { critical: 'false' })];
    const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
    const input = cluster({ nodes: [node('n1', '4', ['a']), node('n2', '9')], resources: [pair], options });
    expect(places(input)).toMatchObject({ a: 'n2', b: 'n2' });
    expect(places(input, HOLDFAST)).toMatchObject({ a: 'n1', b: undefined });
  });

  test('an instance stands for its clone: no other one counts for what must be with the clone', () => {
    const pair: Clone = {
      kind: 'clone',
      id: 'pair',
      meta: attributes({ 'clone-max': '2' }),
      params: [],
      child: needing('a', '2'),
    };
    // Each node has room for one instance and b, none for two instances and b.
    const nodes = [node('n1', '5', ['a']), node('n2', '5'), node('n3', '6')];
    const constraints = [colocation('b', 'pair')];
    const input = cluster({ nodes, resources: [pair, needing('b', '3')], constraints, options });
    expect(places(input)).toMatchObject({ 'a:0': 'n1', 'a:1': 'n2' });
  });

  test('two that must be apart do not take turns on the last node of a running cluster', () => {
    const constraints = [colocation('a', 'b', '-INFINITY'), colocation('b', 'a', '-INFINITY')];
    const place = (active: string, idle: string, more = PACEMAKER) => {
      const input = cluster({ nodes: [node('n1', '9', [active], [idle])], resources, constraints, options });
      const { state } = computeTransition(input, more);
      return state.allResources.filter(({ assignedTo }) => assignedTo).map(({ id }) => id);
    };
    expect([place('a', 'b', HOLDFAST), place('b', 'a', HOLDFAST)]).toEqual([['a'], ['b']]);
    expect([place('a', 'b'), place('b', 'a')]).toEqual([['b'], ['a']]);
  });

  test.each(['Unpromoted', 'Stopped'])('what would be with it only while %s does not count', (role) => {
    const nodes = [node('n1', '4'), node('n2', '5')];
    const constraints = [{ ...colocation('b', 'a'), role }];
    expect(places(cluster({ nodes, resources, constraints, options })).a).toBe('n1');
  });

  test('one that the configuration gives counts, not that of the running node', () => {
    const input = cluster({ nodes: [node('n1', '2')], resources: [needing('a', '2')], options });
    const states = input.status.nodes.map((each) => ({
      ...each,
      transientUtilization: attributes({ cpu: '1', disk: '7' }),
    }));
    const { state } = computeTransition({ ...input, status: { ...input.status, nodes: states } });
    expect(Object.fromEntries(state.nodes[0]?.utilization ?? [])).toEqual({ cpu: 2, disk: 7 });
  });

  test('if nothing has room for all, the roomiest node is preferred', () => {
    const nodes = [node('n1', '2'), node('n2', '3')];
    const constraints = [colocation('b', 'a')];
    expect(places(cluster({ nodes, resources, constraints, options })).a).toBe('n2');
  });

  test('a guest node that cannot come up yet keeps what is to run there, whatever its capacity', () => {
    const vm = primitive('vm', { 'remote-node': 'g' });
    const nodes = [{ ...node('n1', '9'), online: false }];
    const input = cluster({ nodes, resources: [vm, needing('a', '2')], options });
    expect(places(input)).toEqual({ vm: undefined, g: undefined, a: 'g' });
    // The same where only the other nodes are too small, for the guest's machine, too.
    const small = node('n1', '1', ['c']);
    const resources = [needing('vm', '2', { 'remote-node': 'g' }), primitive('c'), needing('a', '3')];
    expect(places(cluster({ nodes: [small], resources, options }))).toMatchObject({ c: 'n1', a: 'g' });
  });

  test('resources that change places alive do not wait for each other', () => {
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

describe('capacities that compare in circles', () => {
  // As crm_simulate answers: node3 has more than node1, names decide between the other pairs, ids where it begins.
  test('are looked at in the order of the reference', () => {
    const capacities = { node1: { cpu: '4' }, node2: { cpu: '2', memory: '4' }, node3: { cpu: '8' } };
    const nodes = Object.entries(capacities).map(([name, utilization]) => ({ name, utilization }));
    const options = { 'placement-strategy': 'balanced' };
    expect(places(cluster({ nodes, resources: [primitive('a')], options }))).toEqual({ a: 'node3' });
  });
});

describe('what must never be together', () => {
  test('changes places in turn', () => {
    const nodes = [node('n1', '9', ['a'], ['b'])];
    const resources = [primitive('a', { 'target-role': 'Stopped' }), primitive('b')];
    const constraints = [colocation('b', 'a', '-INFINITY')];
    const { synapses } = computeTransition(cluster({ nodes, resources, constraints })).graph;
    const stop = synapses.find(({ action }) => action.operationKey === 'a_stop_0');
    const start = synapses.find(({ action }) => action.operationKey === 'b_start_0');
    expect(start?.inputs).toEqual([stop?.action.id]);
  });
});

test('an order between two that must be apart holds on different nodes, too', () => {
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

describe('the placement strategies', () => {
  const resources = ['a', 'b', 'c'].map((id) => needing(id, '2'));
  const placed = (strategy: string) =>
    places(
      cluster({
        nodes: [node('n1', '4'), node('n2', '8')],
        resources,
        options: { 'placement-strategy': strategy },
      }),
    );

  test('default spreads by number and looks at no capacity', () => {
    expect(placed('default')).toEqual({ a: 'n1', b: 'n2', c: 'n1' });
    const small = cluster({ nodes: [node('n1', '1')], resources: [needing('a', '2')] });
    expect(places(small)).toEqual({ a: 'n1' });
  });

  test('utilization spreads by number among the nodes with room', () => {
    expect(placed('utilization')).toEqual({ a: 'n1', b: 'n2', c: 'n1' });
    const small = cluster({
      nodes: [node('n1', '1'), node('n2', '2')],
      resources: [needing('a', '2'), needing('b', '2')],
      options: { 'placement-strategy': 'utilization' },
    });
    expect(places(small)).toEqual({ a: 'n2', b: undefined });
  });

  test('balanced takes the node with most room left', () => {
    expect(placed('balanced')).toEqual({ a: 'n2', b: 'n2', c: 'n1' });
  });

  test('balanced counts also what a node does not offer and something that is not managed takes', () => {
    const guest = needing('a', '1', { 'is-managed': 'false' });
    const taking = { ...guest, utilization: attributes({ cpu: '1', memory: '2' }) };
    const nodes = [node('n1', '4', ['a']), node('n2', '2')];
    const balanced = { 'placement-strategy': 'balanced' };
    const input = cluster({ nodes, resources: [taking, primitive('b')], options: balanced });
    expect(places(input)).toEqual({ a: 'n1', b: 'n2' });
  });

  test('who wants more of the best node goes first; the score of a node itself counts for which one that is', () => {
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

  test('minimal fills one node before the next', () => {
    expect(placed('minimal')).toEqual({ a: 'n1', b: 'n1', c: 'n2' });
  });
});

describe('order of placement where capacity matters', () => {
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

  test('a group that something is placed with counts by its first member', () => {
    // 7 and half of 300.
    expect([first('156'), first('158')]).toEqual(['a', 'b']);
  });

  test('a bundle is where its containers are, not where the connection to one is left over', () => {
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

test('a bundle of which only a connection is active has to wait for room behind what runs', () => {
  const web = bundle('web', needing('app', '2'), { replicas: '1' });
  const input = cluster({
    nodes: [node('n1', '2', ['web-0', 'a'])],
    resources: [web, needing('a', '2')],
    options: { 'placement-strategy': 'utilization' },
  });
  expect(places(input)).toMatchObject({ a: 'n1', 'web-podman-0': undefined });
});

test('what must be with the same bundle looks for room together, although the bundle is placed already', () => {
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
  expect(places(input)).toMatchObject({ a: 'n2', b: undefined });
});

test('a chain of which the middle is placed already still looks for room together', () => {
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
  expect(places(input)).toMatchObject({ a: 'n1', b: 'n2', c: undefined });
});

test('what must be with something that is placed already looks for room together, also in another place alike', () => {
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
  // By number alone the first of them would be on n2.
  expect(places(input)).toEqual({ y: 'n1', a: 'n1', b: 'n2' });
});

describe('room for a group that must be with something', () => {
  const grouped = (collocated: string, second: Primitive): Group => ({
    kind: 'group',
    id: 'pair',
    meta: attributes({ collocated }),
    params: [],
    members: [primitive('m1'), second],
  });
  const placeOfA = (group: Group, more: readonly Primitive[], constraints: readonly Constraint[]) =>
    places(
      cluster({
        nodes: [node('n1', '1'), node('n2', '4')],
        resources: [primitive('a'), group, ...more],
        constraints: [colocation('pair', 'a'), ...constraints],
        options: { 'placement-strategy': 'minimal' },
      }),
    ).a;

  test('is also needed for what its members must be with, and for what must be with them', () => {
    const group = grouped('true', primitive('m2'));
    const big = [needing('big', '3')];
    expect(placeOfA(group, big, [])).toBe('n1');
    expect(placeOfA(group, big, [colocation('m2', 'big')])).toBe('n2');
    expect(placeOfA(group, big, [colocation('big', 'm2')])).toBe('n2');
    expect(placeOfA(group, big, [colocation('m2', 'big', '100')])).toBe('n1');
  });

  test('is needed for its first member alone where members may be apart', () => {
    expect(placeOfA(grouped('true', needing('m2', '3')), [], [])).toBe('n2');
    expect(placeOfA(grouped('false', needing('m2', '3')), [], [])).toBe('n1');
  });
});
