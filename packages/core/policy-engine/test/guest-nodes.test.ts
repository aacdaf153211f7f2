import type { Clone, Constraint, NodeState, OperationRecord, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { formatScores } from '../../what-if/src/output/scores-text.ts';
import { type ComputeOptions, computeTransition } from '../src/index.ts';
import { bundle } from './collective-resources.ts';
import {
  attributes,
  cluster,
  operation,
  primitive,
  type SmallNode,
  started,
  stopped,
} from './small-cluster.ts';
import { HOLDFAST, PACEMAKER } from './transition-queries.ts';

type Input = ReturnType<typeof cluster>;

/** The VM that provides guest node `g`. Instances of clone `c` may also run on that node. */
const vm = primitive('vm', { 'remote-node': 'g' });
const clone: Clone = { kind: 'clone', id: 'c', meta: [], params: [], child: primitive('a') };
const web = bundle('web', primitive('app'), { replicas: '1' });

/** Returns the input with the agents in the named resource histories replaced. */
function withAgents(input: Input, agents: Record<string, { provider: string; type: string }>): Input {
  const nodes = input.status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((history) => ({ ...history, ...agents[history.id] })),
  }));
  return { ...input, status: { ...input.status, nodes } };
}

/** Builds a cluster with the guest running on n1. All resources have been probed on both cluster nodes. */
function withGuest(more: Partial<Parameters<typeof cluster>[0]> = {}): Input {
  const none = Object.fromEntries(['a', 'web-podman-0', 'web-0'].map((id) => [id, stopped(id)]));
  const nodes: SmallNode[] = [
    { name: 'n1', histories: { ...none, vm: started('vm'), g: started('g') } },
    { name: 'n2', histories: { ...none, vm: stopped('vm'), g: stopped('g') } },
  ];
  const guest: NodeState = {
    id: 'g',
    name: 'g',
    remoteNode: true,
    transientAttributes: [],
    hasHistory: true,
    resources: [],
  };
  const input = cluster({ nodes, resources: [vm, clone], ...more });
  const remote = { provider: 'pacemaker', type: 'remote' };
  const container = { provider: 'heartbeat', type: 'podman' };
  const all = { ...input, status: { ...input.status, nodes: [...input.status.nodes, guest] } };
  return withAgents(all, { g: remote, 'web-0': remote, 'web-podman-0': container });
}

function probesIn(input: Input, node: string): string[] {
  const { synapses } = computeTransition(input).graph;
  return synapses
    .filter(({ action }) => action.operation === 'monitor' && action.onNode === node)
    .map(({ action }) => action.resource?.id ?? '');
}

/** Returns the inputs of an action as `KEY NODE`, sorted. */
function inputsOf(input: Input, key: string): string[] {
  const { synapses } = computeTransition(input).graph;
  const names = new Map(
    synapses.map(({ action }) => [action.id, `${action.operationKey} ${action.onNode ?? ''}`.trim()]),
  );
  const found = synapses.find(({ action }) => action.operationKey === key);
  return (found?.inputs ?? []).map((id) => names.get(id) ?? '').sort();
}

describe('probes on guest nodes', () => {
  const away: Constraint = {
    kind: 'location',
    id: 'l',
    resource: 'vm',
    node: 'n1',
    score: '-INFINITY',
    sets: [],
    rules: [],
  };

  test('probes a guest whose VM stays on its node', () => {
    expect(probesIn(withGuest(), 'g')).toEqual(['a']);
  });

  const moving = withGuest({ constraints: [away] });

  test('does not probe a guest whose VM moves', () => {
    expect(probesIn(moving, 'g')).toEqual([]);
  });

  test('probes a guest whose VM restarts in place', () => {
    const changed = { ...vm, params: attributes({ memory: '2G' }) };
    const input = withGuest({ resources: [changed, clone] });
    expect(computeTransition(input).decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toContain(
      'Restart vm',
    );
    expect(probesIn(input, 'g')).toEqual(['a']);
  });

  test('orders starts after the stop of a VM that moves', () => {
    expect(inputsOf(moving, 'c_start_0')).toEqual(['vm_stop_0 n1']);
  });

  test('probes a guest whose VM restarts because its parameters changed', () => {
    const changed = primitive('vm', { 'remote-node': 'g' }, { params: attributes({ memory: '2' }) });
    const input = withGuest({ resources: [changed, clone] });
    expect(computeTransition(input).decisions).toMatchObject([{ verb: 'Restart' }, {}, {}, {}, {}]);
    expect(probesIn(input, 'g')).toEqual(['a']);
  });

  test('does not probe a guest whose VM live-migrates', () => {
    const live = primitive('vm', { 'remote-node': 'g', 'allow-migrate': 'true' });
    const input = withGuest({ resources: [live, clone], constraints: [away] });
    expect(probesIn(input, 'g')).toEqual([]);
  });

  test('does not probe bundle containers on a guest', () => {
    expect(probesIn(withGuest({ resources: [vm, clone, web] }), 'g')).toEqual(['a']);
  });
});

describe('a bundle whose host is fenced', () => {
  test('stops its container after the fencing', () => {
    const device: Primitive = { ...primitive('fence'), class: 'stonith', type: 'fence_test' };
    const histories = (act: (id: string) => OperationRecord[]) => ({
      'web-podman-0': act('web-podman-0'),
      'web-0': act('web-0'),
    });
    const input = cluster({
      nodes: [
        { name: 'n1', online: false, histories: histories(started) },
        { name: 'n2', histories: histories(stopped) },
      ],
      resources: [device, web],
      options: { 'fencing-enabled': 'true' },
    });
    const down = withAgents(input, {
      'web-0': { provider: 'pacemaker', type: 'remote' },
      'web-podman-0': { provider: 'heartbeat', type: 'podman' },
    });
    expect(inputsOf(down, 'web-podman-0_stop_0').filter((key) => key.includes('n1'))).toEqual([
      'stonith-n1-reboot n1',
    ]);
  });
});

test('a guest whose VM is blocked does not block clone instances on other nodes', () => {
  const twice = primitive('vm', { 'remote-node': 'g', 'multiple-active': 'block' });
  const histories = { vm: started('vm') };
  const nodes: SmallNode[] = [
    { name: 'n1', histories },
    { name: 'n2', histories },
  ];
  const { decisions } = computeTransition(cluster({ nodes, resources: [twice, clone] }));
  const starts = decisions.filter(({ subject, toNode }) => subject.startsWith('a:') && toNode !== 'g');
  expect(starts.map(({ toNode, blocked }) => [toNode, blocked]).sort()).toEqual([
    ['n1', false],
    ['n2', false],
  ]);
});

describe('a bundle replica', () => {
  const never = (resource: string, node: string): Constraint => ({
    kind: 'location',
    id: 'never',
    resource,
    node,
    score: '-INFINITY',
    sets: [],
    rules: [],
  });

  test('is probed when its container is active on both its assigned node and another node', () => {
    const active = { 'web-podman-0': started('web-podman-0') };
    const nodes: SmallNode[] = ['n1', 'n2'].map((name) => ({ name, histories: active }));
    const input = withGuest({ nodes, resources: [web], constraints: [never('web-podman-0', 'n1')] });
    expect(probesIn(input, 'web-0')).toContain('app');
  });

  test('has no address until it is assigned, so the fail count of its connection applies until then', () => {
    const failed = operation('web-0', 'start', 2, 1, 0);
    const histories = { 'web-0': [failed, { ...failed, id: 'web-0_last_failure_0' }] };
    const nodes: SmallNode[] = [
      { name: 'n1', histories, attributes: { 'fail-count-web-0#start_0': 'INFINITY' } },
      { name: 'n2' },
    ];
    const input = withGuest({ nodes, resources: [web], constraints: [never('web-podman-0', 'n2')] });
    const { state } = computeTransition(input);
    expect(state.allResources.find(({ id }) => id === 'web-0')?.assignedTo?.name).toBe('n2');
  });
});

describe('live migration', () => {
  const prefersN2: Constraint = {
    kind: 'location',
    id: 'l',
    resource: 'vm',
    node: 'n2',
    score: 'INFINITY',
    sets: [],
    rules: [],
  };

  test('of a VM restarts the guest connection unless remote-allow-migrate is set', () => {
    const verbOf = (meta: Record<string, string>) => {
      const machine = primitive('vm', { 'remote-node': 'g', 'allow-migrate': 'true', ...meta });
      const input = withGuest({ resources: [machine, clone], constraints: [prefersN2] });
      return computeTransition(input).decisions.find(({ subject }) => subject === 'g')?.verb;
    };
    expect(verbOf({})).toBe('Move');
    expect(verbOf({ 'remote-allow-migrate': 'true' })).toBe('Migrate');
  });

  test("off a remote node precedes the move of that node's connection", () => {
    const remote = primitive('r', {}, { provider: 'pacemaker', type: 'remote' });
    const moving = primitive('p', { 'allow-migrate': 'true' });
    const never = (resource: string, node: string): Constraint => ({
      ...(prefersN2 as Extract<Constraint, { kind: 'location' }>),
      id: `${resource}-${node}`,
      resource,
      node,
      score: '-INFINITY',
    });
    const nodes: SmallNode[] = [
      { name: 'n1', histories: { r: started('r'), p: stopped('p') } },
      { name: 'n2', histories: { r: stopped('r'), p: stopped('p') } },
    ];
    const constraints = [never('r', 'n1'), never('p', 'r'), never('p', 'n1')];
    const input = cluster({ nodes, resources: [remote, moving], constraints });
    const history = { id: 'p', class: 'ocf', provider: 'test', type: 'Dummy', operations: started('p') };
    const node: NodeState = {
      id: 'r',
      name: 'r',
      remoteNode: true,
      transientAttributes: [],
      hasHistory: true,
      resources: [history],
    };
    const status = { ...input.status, nodes: [...input.status.nodes, node] };
    const whole = withAgents({ ...input, status }, { r: { provider: 'pacemaker', type: 'remote' } });
    expect(inputsOf(whole, 'r_stop_0')).toContain('p_migrate_to_0 r');
  });
});

describe('a guest node', () => {
  const graphOf = (input: Input) => computeTransition(input).graph.synapses.map(({ action }) => action);

  test('has its maintenance state recorded as 0 or 1, separately from the action attributes', () => {
    const recorded = (value: string) => {
      const input = withGuest();
      const nodes = input.status.nodes.map((node) =>
        node.name === 'g'
          ? {
              ...node,
              transientAttributes: attributes({ maintenance: 'true' }),
              extra: { node_in_maintenance: value },
            }
          : node,
      );
      return graphOf({ ...input, status: { ...input.status, nodes } }).find(
        ({ operationKey }) => operationKey === 'maintenance_nodes',
      );
    };
    expect(recorded('1')).toBeUndefined();
    expect(recorded('true')?.maintenance).toEqual([{ id: 'g', inMaintenance: '1' }]);
    expect(recorded('true')?.attributes).toEqual({});
  });

  test('is marked down with its fenced host only if its connection was active', () => {
    const device = primitive('fence', {}, { class: 'stonith', type: 'test' });
    const downed = (connected: boolean) => {
      const histories = { vm: started('vm'), ...(connected ? { g: started('g') } : {}) };
      const nodes: SmallNode[] = [
        { name: 'n1', histories, online: false },
        { name: 'n2', histories: { fence: started('fence') } },
      ];
      const input = withGuest({ nodes, resources: [device, vm], options: { 'fencing-enabled': 'true' } });
      return graphOf(input).find(({ onNode, operation: name }) => name === 'stonith' && onNode === 'n1')
        ?.downed;
    };
    expect(downed(true)).toEqual(['n1', 'g']);
    expect(downed(false)).toEqual(['n1']);
  });

  test('is fenced with the node that ran its VM, whatever the role of the VM', () => {
    const device = primitive('fence', {}, { class: 'stonith', type: 'test' });
    const fenced = (host: OperationRecord[]) => {
      const nodes: SmallNode[] = [
        { name: 'n1', histories: { vm: host, g: started('g') }, online: false },
        { name: 'n2', histories: { fence: started('fence') } },
      ];
      const input = withGuest({ nodes, resources: [device, vm], options: { 'fencing-enabled': 'true' } });
      return graphOf(input).flatMap(({ onNode, operation: name }) => (name === 'stonith' ? [onNode] : []));
    };
    expect(fenced(started('vm'))).toEqual(['g', 'n1']);
    expect(fenced([operation('vm', 'monitor', 1, 8, 7)])).toEqual(['g', 'n1']);
  });
});

test('does not allow configured resources on a guest node whose VM is orphaned', () => {
  const input = withGuest({ resources: [clone] });
  const { scores } = computeTransition(input);
  const lines = formatScores(scores)
    .split('\n')
    .filter((line) => line.includes(' a:0 allocation score'));
  expect(lines.some((line) => line.includes(' on n1:'))).toBe(true);
  expect(lines.filter((line) => line.includes(' on g:'))).toEqual([]);
});

test('assigns a guest connection before resources with negative priority', () => {
  const remote = primitive('r', { priority: '-5' }, { provider: 'pacemaker', type: 'remote' });
  const nodes: SmallNode[] = [{ name: 'n1' }, { name: 'n2' }];
  const { state } = computeTransition(cluster({ nodes, resources: [vm, remote] }));
  const placeOf = (id: string) => state.allResources.find((each) => each.id === id)?.assignedTo?.name;
  expect([placeOf('vm'), placeOf('r')]).toEqual(['n1', 'n2']);
});

test.each([
  ['fencing', []],
  ['quorum', ['Stop a']],
])(
  'with fencing disabled and a guest that failed to stop, only requires=fencing keeps running (%s)',
  (requires, stops) => {
    const failedStop = { ...operation('vm', 'stop', 3, 1, 0), id: 'vm_last_failure_0' };
    const nodes: SmallNode[] = [{ name: 'n1', histories: { vm: [failedStop], a: started('a') } }];
    const home = { kind: 'location' as const, id: 'l', resource: 'a', node: 'n1', score: 'INFINITY' };
    const constraints: Constraint[] = [{ ...home, sets: [], rules: [] }];
    const input = cluster({ nodes, resources: [vm, primitive('a', { requires })], constraints });
    const { decisions } = computeTransition(input);
    const stopped = decisions.filter(({ verb }) => verb === 'Stop');
    expect(stopped.map(({ verb, subject }) => `${verb} ${subject}`)).toEqual(stops);
  },
);

test('treats never-seen remote nodes as distinct in colocations except in Pacemaker mode', () => {
  const connections = ['r1', 'r2'].map((id) => primitive(id, {}, { provider: 'pacemaker', type: 'remote' }));
  const prefers = (resource: string, node: string, score: string): Constraint => ({
    kind: 'location',
    id: `${resource}-${node}`,
    resource,
    node,
    score,
    sets: [],
    rules: [],
  });
  const together: Constraint = {
    kind: 'colocation',
    id: 'together',
    resource: 'b',
    withResource: 'a',
    score: 'INFINITY',
    sets: [],
  };
  const constraints = [together, prefers('a', 'r1', '300'), prefers('b', 'r2', '200')];
  const resources = [...connections, primitive('a'), primitive('b')];
  const input = cluster({ nodes: [{ name: 'n1' }], resources, constraints });
  const places = (options: ComputeOptions) => {
    const { state } = computeTransition(input, options);
    return ['a', 'b'].map((id) => state.allResources.find((each) => each.id === id)?.assignedTo?.name);
  };
  expect(places(PACEMAKER)).toEqual(['r1', 'r2']);
  expect(places(HOLDFAST)).toEqual(['r1', 'r1']);
});

test("assigns the dependent of a resource with container-attribute-target=host to the guest's host", () => {
  const inside = primitive('a', { 'container-attribute-target': 'host' });
  const together: Constraint = {
    kind: 'colocation',
    id: 'together',
    resource: 'b',
    withResource: 'a',
    score: 'INFINITY',
    sets: [],
  };
  const there: Constraint = {
    kind: 'location',
    id: 'l',
    resource: 'a',
    node: 'g',
    score: '9',
    sets: [],
    rules: [],
  };
  const input = withGuest({ resources: [vm, inside, primitive('b')], constraints: [together, there] });
  const { state } = computeTransition(input);
  const at = ['a', 'b'].map((id) => state.allResources.find((each) => each.id === id)?.assignedTo?.name);
  expect(at).toEqual(['g', 'n1']);
});

test('does not probe on an orphaned remote node whose connection failed to start', () => {
  const probed = (task: string, removed: string) => {
    const input = cluster({
      nodes: [{ name: 'n1', histories: { r: [operation('r', task, 1, 1, 0)] } }],
      resources: [primitive('a')],
      // Without a fence device all resources are unmanaged, so the connection is not stopped.
      options: { 'fencing-enabled': 'true', 'stop-removed-resources': removed },
    });
    const withConnection = withAgents(input, { r: { provider: 'pacemaker', type: 'remote' } });
    const { synapses } = computeTransition(withConnection).graph;
    return synapses.flatMap(({ action }) => (action.operationKey === 'a_monitor_0' ? [action.onNode] : []));
  };
  expect(probed('start', 'true')).toEqual(['n1']);
  expect(probed('start', 'false')).toEqual(['n1']);
  expect(probed('stop', 'false').sort()).toEqual(['n1', 'r']);
});

test('recovers the connection to a guest after an operation could not reach its executor', () => {
  const input = withGuest();
  const unreached = { ...operation('a', 'start', 2, 1, 0), opStatus: 8 };
  const history = { id: 'a', class: 'ocf', provider: 'test', type: 'Dummy', operations: [unreached] };
  const nodes = input.status.nodes.map((each) =>
    each.name === 'g' ? { ...each, resources: [history] } : each,
  );
  const { decisions } = computeTransition({ ...input, status: { ...input.status, nodes } });
  expect(decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toContain('Recover g');
});
