import type {
  Clone,
  ClusterInformation,
  Constraint,
  Group,
  OperationRecord,
  Primitive,
} from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { clone } from '../collective-resources.ts';
import { colocation, location } from '../constraints.ts';
import { cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

function cloneOf(child: Primitive | Group, meta: Record<string, string> = {}): Clone {
  return clone(`${child.id}-clone`, child, meta);
}

function decisions(input: ClusterInformation, options = PACEMAKER): string[] {
  return computeTransition(input, options).decisions.map(({ verb, subject, toNode, fromNode }) =>
    [verb, subject, toNode ?? fromNode].join(' '),
  );
}

describe('clone instances', () => {
  test('with fencing disabled, an instance on a lost node does not count towards clone-max, even with unfencing', () => {
    const nodes = [
      { name: 'n1' },
      { name: 'n2', online: false, histories: { web: started('web') } },
      { name: 'n3' },
    ];
    const device = primitive('power', { provides: 'unfencing' }, { class: 'stonith', type: 'fence_test' });
    const resources = [cloneOf(primitive('web'), { 'clone-max': '2' }), device];
    // With `shutdown-lock`, the histories of offline nodes are also unpacked.
    expect(decisions(cluster({ nodes, resources, options: { 'shutdown-lock': 'true' } }))).toEqual(
      expect.arrayContaining(['Start web:0 n1', 'Start web:1 n3']),
    );
  });

  test('clone-max=0 creates no instances and no probes, also for a cloned group', () => {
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

  test('a group instance on a node in maintenance is the last to keep its node', () => {
    const histories = { a: started('a'), b: started('b') };
    const nodes = [
      { name: 'n1', histories, attributes: { maintenance: 'true' } },
      { name: 'n2', histories, attributes: { standby: 'true' } },
    ];
    const members = [primitive('a'), primitive('b')];
    const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
    // Without a fence device, an instance that has been assigned is left unchanged.
    const options = { 'fencing-enabled': 'true' };
    const resources = [cloneOf(pair, { 'clone-max': '1' })];
    expect(decisions(cluster({ nodes, resources, options }))).toEqual([]);
  });

  test('keeps an unmanaged instance rather than one on a node that shuts down, regardless of node score', () => {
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

  test("keeps an instance in maintenance only while its node is online, regardless of the other node's score", () => {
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

  test('a group instance in maintenance on an offline node does not count as active', () => {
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

  test('an instance on a node with a negative node score is not assigned early to its current node', () => {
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

  test('by default, no instance starts on a node where another failed to stop', () => {
    const failed = [...started('web'), operation('web', 'stop', 3, 1, 0)];
    const nodes = [
      { name: 'n1', histories: { web: failed } },
      { name: 'n2', online: false },
    ];
    const input = cluster({ nodes, resources: [cloneOf(primitive('web'))] });
    expect(decisions(input, HOLDFAST)).toEqual([]);
    expect(decisions(input)).toEqual(['Start web:1 n1']);
  });

  test('by default, instances of anti-colocated interleaved clones do not keep moving', () => {
    const nodes = ['n1', 'n2', 'n3'].map((name, at) => ({
      name,
      histories: {
        ...(at < 2 ? { store: started('store') } : {}),
        ...(at > 1 ? { web: started('web') } : {}),
      },
    }));
    const antiColocation: Constraint = {
      kind: 'colocation',
      id: 'apart',
      resource: 'web-clone',
      withResource: 'store-clone',
      score: '-INFINITY',
      sets: [],
    };
    const store = cloneOf(primitive('store'), { 'clone-max': '2' });
    const resources = [store, cloneOf(primitive('web'), { interleave: 'true' })];
    const input = cluster({ nodes, resources, constraints: [antiColocation] });
    expect(decisions(input, HOLDFAST)).toEqual([]);
    // Pacemaker starts an instance on a node that runs an instance of `store`.
    expect(decisions(input)).toEqual(['Start web:1 n2']);
  });

  test('by default, instances on nodes with negative node scores do not swap nodes', () => {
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

  test('among unmanaged instances above clone-max, keeps the one on a node enabled by a location', () => {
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

  test('stops first the instance on a node that an anti-colocated primary prefers more than the clone does', () => {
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
    const antiColocation: Constraint = {
      kind: 'colocation',
      id: 'apart',
      resource: 'web-clone',
      withResource: 'a',
      score: '-INFINITY',
      sets: [],
    };
    const place = (score: string) => {
      const constraints = [antiColocation, prefers('web-clone', '50'), prefers('a', score)];
      const resources = [primitive('a'), cloneOf(primitive('web'), { 'clone-max': '1' })];
      // Without a fence device no instance moves, so only the sort order of the instances decides.
      const options = { 'fencing-enabled': 'true' };
      return decisions(cluster({ nodes, resources, constraints, options }));
    };
    expect(place('60')).toEqual(['Stop web:0 n1']);
    expect(place('40')).toEqual(['Stop web:1 n2']);
  });

  test('in an opt-in cluster, keeps an instance in maintenance only while its node is online', () => {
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

  test('keeps an instance on a disconnected remote node rather than one on a lost node', () => {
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

test('an anti-colocation of a cloned group does not separate later members from an unmanaged first member', () => {
  const members = [primitive('a', { 'is-managed': 'false' }), primitive('b')];
  const pair: Group = { kind: 'group', id: 'pair', meta: [], params: [], members };
  const histories = { a: started('a'), b: started('b'), c: started('c') };
  const antiColocation: Constraint = {
    kind: 'colocation',
    id: 'apart',
    resource: 'pair-clone',
    withResource: 'c',
    score: '-INFINITY',
    sets: [],
  };
  const nodes = [{ name: 'n1' }, { name: 'n2', histories }];
  const resources = [cloneOf(pair), primitive('c')];
  expect(decisions(cluster({ nodes, resources, constraints: [antiColocation] }))).toEqual([]);
});

test('by default, a member of a mixed-agent cloned group keeps its name and is not stopped', () => {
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
  // Pacemaker makes the members of one instance unique, and treats the running resource as an orphan.
  expect(place(several)).toEqual(['Start a:0 n1', 'Start a:1 n2', 'Stop a n1']);
  expect(place({ 'globally-unique': 'true' })).toEqual(['Start a:1 n2']);
  expect(place({ 'globally-unique': 'true', 'clone-max': '1' })).toEqual(['Start a:0 n1', 'Stop a n1']);
});

test('a mixed-agent clone adopts histories above clone-max as orphan instances, whatever their number', () => {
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

test('a mixed-agent clone matches a later history to the instance, not to a same-named orphan of another node', () => {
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

test('a locked remote connection history without operations does not create a node for an instance', () => {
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

test('keeps an instance on a node with a negative score if its stickiness makes up for that score', () => {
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

test('demotes a partly promoted group without quorum, and by default stops no member', () => {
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

test('a clone prefers nodes that its anti-colocated dependent avoids, unless it has explicit stickiness', () => {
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

test('keeps an instance above clone-max on its node if only its stickiness is negative', () => {
  const sticky = primitive('a', { 'resource-stickiness': '-10' });
  const antiColocation = colocation('b', 'a-clone', '-INFINITY');
  const input = cluster({
    nodes: ['n1', 'n2'].map((name) => ({ name, histories: { a: started('a') } })),
    resources: [primitive('b'), cloneOf(sticky, { 'clone-max': '1' })],
    constraints: [antiColocation, location('b', 'n2', '-100')],
    // With fencing enabled and no fence device, all resources are unmanaged.
    options: { 'fencing-enabled': 'true' },
  });
  expect(decisions(input)).toContain('Stop a:0 n1');
});
