import type {
  Clone,
  ClusterInformation,
  Constraint,
  Group,
  OperationRecord,
  Primitive,
} from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../src/index.ts';
import { colocation, location } from './constraints.ts';
import { clone } from './containers.ts';
import { HOLDFAST, PACEMAKER } from './planned.ts';
import { cluster, operation, primitive, started, stopped } from './small-cluster.ts';

function cloneOf(child: Primitive | Group, meta: Record<string, string> = {}): Clone {
  return clone(`${child.id}-clone`, child, meta);
}

function decisions(input: ClusterInformation, options = PACEMAKER): string[] {
  return computeTransition(input, options).decisions.map(({ verb, subject, toNode, fromNode }) =>
    [verb, subject, toNode ?? fromNode].join(' '),
  );
}

describe('instances of a clone', () => {
  test('one on a lost node uses up no other if nothing is fenced, whatever the devices provide', () => {
    const nodes = [
      { name: 'n1' },
      { name: 'n2', online: false, histories: { web: started('web') } },
      { name: 'n3' },
    ];
    const device = primitive('power', { provides: 'unfencing' }, { class: 'stonith', type: 'fence_test' });
    const resources = [cloneOf(primitive('web'), { 'clone-max': '2' }), device];
    // With locks the histories of members that are gone are read, too.
    expect(decisions(cluster({ nodes, resources, options: { 'shutdown-lock': 'true' } }))).toEqual(
      expect.arrayContaining(['Start web:0 n1', 'Start web:1 n3']),
    );
  });

  test('with clone-max=0 there are none, so nothing is probed for them, nor for members of a group', () => {
    const group: Group = { kind: 'group', id: 'g', meta: [], params: [], members: [primitive('a')] };
    for (const child of [primitive('a'), group]) {
      const probed = (max: string): number => {
        const resources = [cloneOf(child, { 'clone-max': max })];
        return computeTransition(cluster({ nodes: [{ name: 'n1' }], resources })).graph.synapses.length;
      };
      expect(probed('1')).toBeGreaterThan(0);
      expect(probed('0')).toBe(0);
    }
  });

  test('of groups one whose members a node in maintenance holds is the last to keep its place', () => {
    const histories = { a: started('a'), b: started('b') };
    const nodes = [
      { name: 'n1', histories, attributes: { maintenance: 'true' } },
      { name: 'n2', histories, attributes: { standby: 'true' } },
    ];
    const members = [primitive('a'), primitive('b')];
    const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
    // Without a device what has its place stays as it is.
    const options = { 'fencing-enabled': 'true' };
    const resources = [cloneOf(pair, { 'clone-max': '1' })];
    expect(decisions(cluster({ nodes, resources, options }))).toEqual([]);
  });

  test('one that nobody manages counts before one that has to leave, whatever its own node is worth', () => {
    const histories = { web: started('web') };
    const input = cluster({
      nodes: [
        { name: 'n1', histories, attributes: { shutdown: '1900' } },
        { name: 'n2' },
        { name: 'n3', histories, attributes: { maintenance: 'true' } },
      ],
      resources: [cloneOf(primitive('web'), { 'clone-max': '1' })],
    });
    const nodes = input.configuration.nodes.map((node) =>
      node.name === 'n3' ? { ...node, score: '-30' } : node,
    );
    const configuration = { ...input.configuration, nodes };
    expect(decisions({ ...input, configuration })).toEqual(['Stop web:0 n1']);
  });

  test('one in maintenance has its place while its node is up, whatever the node of the other is worth', () => {
    const histories = { web: started('web') };
    const place = (online: boolean) => {
      const nodes = [
        { name: 'n1', histories },
        { name: 'n2', online, histories, attributes: { maintenance: 'true' } },
      ];
      const resources = [cloneOf(primitive('web'), { 'clone-max': '1' })];
      const input = cluster({ nodes, resources, options: { 'fencing-enabled': 'true' } });
      const { configuration } = input;
      const scored = configuration.nodes.map((node) =>
        node.name === 'n1' ? { ...node, score: '-30' } : node,
      );
      return decisions({ ...input, configuration: { ...configuration, nodes: scored } });
    };
    expect(place(true)).toEqual(['Stop web:0 n1']);
    expect(place(false)).toEqual([]);
  });

  test('a group is not active where its members are in maintenance on a node that is down', () => {
    const histories = { a: started('a'), b: started('b') };
    const members = [primitive('a'), primitive('b')];
    const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
    const resources = [cloneOf(pair, { 'clone-max': '1' })];
    const place = (online: boolean, options = PACEMAKER) => {
      const nodes = [
        { name: 'n1', histories },
        { name: 'n2', online, histories, attributes: { maintenance: 'true' } },
      ];
      const input = cluster({ nodes, resources, options: { 'fencing-enabled': 'true' } });
      const { configuration } = input;
      const scored = configuration.nodes.map((node) =>
        node.name === 'n1' ? { ...node, score: '-30' } : node,
      );
      return decisions({ ...input, configuration: { ...configuration, nodes: scored } }, options);
    };
    expect(place(true)).toEqual([]);
    expect(place(false)).toEqual(['Stop a:0 n1', 'Stop b:0 n1']);
    expect(place(false, HOLDFAST)).toEqual([]);
  });

  test('one on a node whose own score is negative has no right to stay there before the others are placed', () => {
    const nodes = [
      { name: 'n1', histories: { web: started('web') } },
      { name: 'n2', attributes: { 'master-web': '9' } },
    ];
    const web = cloneOf(primitive('web'), { promotable: 'true', 'clone-max': '2' });
    const prefers: Constraint = {
      kind: 'location',
      id: 'l',
      resource: 'web-clone',
      node: 'n1',
      score: '500',
      sets: [],
      rules: [],
    };
    const input = cluster({ nodes, resources: [web], constraints: [prefers] });
    const [first, ...others] = input.configuration.nodes;
    const place = (score: string) => {
      const scored = first === undefined ? others : [{ ...first, score }, ...others];
      return decisions({ ...input, configuration: { ...input.configuration, nodes: scored } });
    };
    expect(place('30')).toEqual(['Promote web:1 n2']);
    expect(place('-30')).toEqual(['Move web:0 n2', 'Start web:1 n1']);
  });

  test('none starts in a running cluster beside one that failed to stop', () => {
    const failed = [...started('web'), operation('web', 'stop', 3, 1, 0)];
    const nodes = [
      { name: 'n1', histories: { web: failed } },
      { name: 'n2', online: false },
    ];
    const input = cluster({ nodes, resources: [cloneOf(primitive('web'))] });
    expect(decisions(input, HOLDFAST)).toEqual([]);
    expect(decisions(input)).toEqual(['Start web:1 n1']);
  });

  test('those of two interleaved clones that must be apart do not move on and on in a running cluster', () => {
    const nodes = ['n1', 'n2', 'n3'].map((name, at) => ({
      name,
      histories: {
        ...(at < 2 ? { store: started('store') } : {}),
        ...(at > 1 ? { web: started('web') } : {}),
      },
    }));
    const apart: Constraint = {
      kind: 'colocation',
      id: 'apart',
      resource: 'web-clone',
      withResource: 'store-clone',
      score: '-INFINITY',
      sets: [],
    };
    const store = cloneOf(primitive('store'), { 'clone-max': '2' });
    const resources = [store, cloneOf(primitive('web'), { interleave: 'true' })];
    const input = cluster({ nodes, resources, constraints: [apart] });
    expect(decisions(input, HOLDFAST)).toEqual([]);
    // The reference starts one beside a copy of the store.
    expect(decisions(input)).toEqual(['Start web:1 n2']);
  });

  test('two on nodes whose own score is negative do not change places in a running cluster', () => {
    const histories = { web: started('web') };
    const constraints = ['500', '600'].map(
      (score, at): Constraint => ({
        kind: 'location',
        id: `l${at}`,
        resource: 'web-clone',
        node: `n${at + 1}`,
        score,
        sets: [],
        rules: [],
      }),
    );
    const { configuration, ...rest } = cluster({
      nodes: [
        { name: 'n1', histories },
        { name: 'n2', histories },
      ],
      resources: [cloneOf(primitive('web'))],
      constraints,
    });
    const nodes = configuration.nodes.map((node) => ({ ...node, score: '-30' }));
    const input = { ...rest, configuration: { ...configuration, nodes } };
    expect(decisions(input, HOLDFAST)).toEqual([]);
    expect(decisions(input)).toEqual(['Move web:0 n2', 'Move web:1 n1']);
  });

  test('of instances that cannot move, one beyond the limit keeps a place that a location opened', () => {
    const histories = { web: started('web') };
    const nodes = [
      { name: 'n1', histories },
      { name: 'n2', online: false, histories },
    ];
    const opened: Constraint = {
      kind: 'location',
      id: 'l',
      resource: 'web-clone',
      node: 'n2',
      score: 'INFINITY',
      sets: [],
      rules: [],
    };
    const options = { 'fencing-enabled': 'true', 'symmetric-cluster': 'false' };
    const resources = [cloneOf(primitive('web'), { 'clone-max': '1' })];
    expect(decisions(cluster({ nodes, resources, constraints: [opened], options }))).toEqual([
      'Stop web:0 n1',
    ]);
  });

  test('one where something likes to be that it has to avoid leaves first, though its clone likes that node, too', () => {
    const histories = { web: started('web') };
    const nodes = [
      { name: 'n1', histories },
      { name: 'n2', histories },
    ];
    const prefers = (resource: string, score: string): Constraint => ({
      kind: 'location',
      id: `${resource}-n1`,
      resource,
      node: 'n1',
      score,
      sets: [],
      rules: [],
    });
    const apart: Constraint = {
      kind: 'colocation',
      id: 'apart',
      resource: 'web-clone',
      withResource: 'a',
      score: '-INFINITY',
      sets: [],
    };
    const place = (score: string) => {
      const constraints = [apart, prefers('web-clone', '50'), prefers('a', score)];
      const resources = [primitive('a'), cloneOf(primitive('web'), { 'clone-max': '1' })];
      // Without a device none moves, so that the order of the instances alone decides.
      const options = { 'fencing-enabled': 'true' };
      return decisions(cluster({ nodes, resources, constraints, options }));
    };
    expect(place('60')).toEqual(['Stop web:0 n1']);
    expect(place('40')).toEqual(['Stop web:1 n2']);
  });

  test('in an opt-in cluster maintenance keeps the place of one only while its node is up', () => {
    const histories = { web: started('web') };
    const place = (online: boolean) => {
      const nodes = [
        { name: 'n1', online: false, histories },
        { name: 'n2', online, histories, attributes: { maintenance: 'true' } },
      ];
      const options = { 'fencing-enabled': 'true', 'symmetric-cluster': 'false' };
      return decisions(
        cluster({ nodes, resources: [cloneOf(primitive('web'), { 'clone-max': '1' })], options }),
      );
    };
    expect(place(true)).toEqual(['Stop web:0 n1']);
    expect(place(false)).toEqual([]);
  });

  test('one on a remote node without connection keeps its place before one on a lost node', () => {
    const histories = { web: started('web') };
    const connection = primitive('far', {}, { provider: 'pacemaker', type: 'remote' });
    const resources = [connection, cloneOf(primitive('web'), { 'clone-max': '1' })];
    const nodes = [{ name: 'n1', online: false, histories }, { name: 'n2' }, { name: 'far', histories }];
    const input = cluster({ nodes, resources, options: { 'fencing-enabled': 'true' } });
    const far = (each: { readonly name?: string | undefined }): boolean => each.name === 'far';
    const remote: ClusterInformation = {
      ...input,
      configuration: {
        ...input.configuration,
        nodes: input.configuration.nodes.filter((each) => !far(each)),
      },
      status: {
        ...input.status,
        nodes: input.status.nodes.map((each) => (far(each) ? { ...each, remoteNode: true } : each)),
      },
    };
    expect(decisions(remote)).toEqual(['Stop web:0 n1']);
  });
});

test('what a group must stay away from does not take its later members from a first one that nobody manages', () => {
  const members = [primitive('a', { 'is-managed': 'false' }), primitive('b')];
  const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
  const histories = { a: started('a'), b: started('b'), c: started('c') };
  const apart: Constraint = {
    kind: 'colocation',
    id: 'apart',
    resource: 'pair-clone',
    withResource: 'c',
    score: '-INFINITY',
    sets: [],
  };
  const nodes = [{ name: 'n1' }, { name: 'n2', histories }];
  const resources = [cloneOf(pair), primitive('c')];
  expect(decisions(cluster({ nodes, resources, constraints: [apart] }))).toEqual([]);
});

test('in a clone of mixed agents a member keeps its name, so that nothing stops for it in a running cluster', () => {
  const members = [primitive('a'), primitive('b', {}, { class: 'lsb' })];
  const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
  const place = (meta: Record<string, string>, options = PACEMAKER) => {
    const nodes = [{ name: 'n1', histories: { a: started('a') } }, { name: 'n2' }];
    return decisions(cluster({ nodes, resources: [cloneOf(pair, meta)] }), options).filter((each) =>
      each.includes(' a'),
    );
  };
  const several = { 'clone-node-max': '2' };
  expect(place(several, HOLDFAST)).toEqual(['Start a:1 n2']);
  // The reference tells the members of one instance apart, and takes what runs for another resource.
  expect(place(several)).toEqual(['Start a:0 n1', 'Start a:1 n2', 'Stop a n1']);
  expect(place({ 'globally-unique': 'true' })).toEqual(['Start a:1 n2']);
  expect(place({ 'globally-unique': 'true', 'clone-max': '1' })).toEqual(['Start a:0 n1', 'Stop a n1']);
});

test('in a clone of mixed agents what histories tell of beyond its limit belongs to it, whatever number it had', () => {
  const members = [primitive('a'), primitive('b', {}, { class: 'lsb' })];
  const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
  const nodes = [
    { name: 'n1', histories: { 'b:1': started('b:1') } },
    { name: 'n2', histories: { 'b:2': started('b:2'), 'a:2': started('a:2') } },
  ];
  const resources = [cloneOf(pair, { 'globally-unique': 'true', 'clone-max': '1' })];
  expect(decisions(cluster({ nodes, resources }))).toEqual([
    'Start a:0 n1',
    'Restart b:0 n1',
    'Stop a:1 n2',
    'Stop b:1 n2',
  ]);
});

test('in a clone of mixed agents a later history is of the instance, not of what another node has left under its name', () => {
  const members = [primitive('a', {}, { class: 'lsb' }), primitive('b')];
  const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
  const nodes = [
    { name: 'n1', histories: { 'b:0': started('b:0'), 'b:1': started('b:1') } },
    { name: 'n2', histories: { 'a:1': started('a:1'), 'b:1': started('b:1') } },
  ];
  const resources = [cloneOf(pair, { 'globally-unique': 'true', 'clone-max': '1' })];
  const options = { 'stop-orphan-resources': 'false' };
  expect(decisions(cluster({ nodes, resources, options }))).toContain('Stop b:1 n2');
});

test('what is kept locked of a remote connection without an operation is no node that an instance could go to', () => {
  const connection = { id: 'r', class: 'ocf', provider: 'pacemaker', type: 'remote' };
  const { status, ...rest } = cluster({
    nodes: [{ name: 'n1', online: false, histories: { a: started('a') } }],
    resources: [cloneOf(primitive('a'))],
    options: { 'shutdown-lock': 'true' },
  });
  const stops = (operations: OperationRecord[]): string[] => {
    const nodes = status.nodes.map((node) => ({
      ...node,
      resources: [{ ...connection, operations }, ...node.resources],
    }));
    return decisions({ ...rest, status: { ...status, nodes } });
  };
  expect(stops([])).toEqual(['Stop a:0 n1']);
  expect(stops(stopped('r'))).toEqual(['Stop a:1 n1']);
});

test('one beyond the limit keeps its place on a disliked node as long as it sticks there enough', () => {
  const stops = (stickiness: string): string[] => {
    const { configuration, ...rest } = cluster({
      nodes: [
        { name: 'n1', online: false, histories: { a: started('a') } },
        { name: 'n2', histories: { a: started('a') } },
      ],
      resources: [cloneOf(primitive('a', { 'resource-stickiness': stickiness }), { 'clone-max': '1' })],
      options: { 'fencing-enabled': 'true' },
    });
    const nodes = configuration.nodes.map((node) => (node.name === 'n2' ? { ...node, score: '-30' } : node));
    return decisions({ ...rest, configuration: { ...configuration, nodes } });
  };
  expect(stops('29')).toEqual(['Stop a:1 n2']);
  expect(stops('30')).toEqual(['Stop a:0 n1']);
});

test('a group promoted in part is demoted without quorum, and in a running cluster nothing of it stops', () => {
  const members = [primitive('a'), primitive('b')];
  const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
  const promoted = [...started('a'), operation('a', 'promote', 3)];
  const input = cluster({
    nodes: [{ name: 'n1', histories: { a: promoted, b: started('b') } }],
    resources: [cloneOf(pair, { promotable: 'true' })],
    options: { 'no-quorum-policy': 'demote' },
    quorum: false,
  });
  expect(decisions(input, HOLDFAST)).toEqual(['Demote a:0 n1']);
  expect(decisions(input)).toEqual(['Demote a:0 n1', 'Stop b:0 n1']);
});

test('a clone goes where it leaves a place to what must be away from it, unless it says itself that it is sticky', () => {
  const constraints: Constraint[] = [
    { kind: 'location', id: 'l', resource: 'app', node: 'n2', score: '-1', sets: [], rules: [] },
    { kind: 'colocation', id: 'c', resource: 'app', withResource: 'web-clone', score: '-INFINITY', sets: [] },
  ];
  const scores = (meta: Record<string, string>) => {
    const resources = [cloneOf(primitive('web'), meta), primitive('app')];
    const { state } = computeTransition(
      cluster({ nodes: [{ name: 'n1' }, { name: 'n2' }], resources, constraints }),
    );
    return [...(state.allResources.find(({ id }) => id === 'web-clone')?.allowed.scores ?? [])];
  };
  expect(scores({})).toEqual([0, 1]);
  expect(scores({ 'resource-stickiness': '1' })).toEqual([0, 0]);
});

test('one beyond the limit keeps its place if only its stickiness is negative', () => {
  const sticky = primitive('a', { 'resource-stickiness': '-10' });
  const apart = colocation('b', 'a-clone', '-INFINITY');
  const input = cluster({
    nodes: ['n1', 'n2'].map((name) => ({ name, histories: { a: started('a') } })),
    resources: [primitive('b'), cloneOf(sticky, { 'clone-max': '1' })],
    constraints: [apart, location('b', 'n2', '-100')],
    // Without a device nothing is managed.
    options: { 'fencing-enabled': 'true' },
  });
  expect(decisions(input)).toContain('Stop a:0 n1');
});
