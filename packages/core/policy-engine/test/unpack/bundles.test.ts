import type { Bundle, Clone, Constraint } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { type ComputeOptions, computeTransition } from '../../src/index.ts';
import { mergeSort } from '../../src/steps/merge-sort.ts';
import { bundle } from '../collective-resources.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, inputsOf, PACEMAKER } from '../transition-queries.ts';

const webs = (replicas: number): Bundle =>
  bundle('web', primitive('web-app'), { replicas: String(replicas) });

const three = [{ name: 'n1' }, { name: 'n2' }, { name: 'n3' }];

describe('bundles', () => {
  test('assigns each container to a node and each bundled instance to its own replica', () => {
    const { state } = computeTransition(cluster({ nodes: three, resources: [webs(2)] }));
    const at = (id: string) => state.allResources.find((each) => each.id === id)?.assignedTo?.name;
    expect([at('web-podman-0'), at('web-podman-1')]).toEqual(['n1', 'n2']);
    expect([at('web-app:0'), at('web-app:1')]).toEqual(['web-0', 'web-1']);
  });

  test('keeps the IP address of a replica off its bundle node when that node is in the node list', () => {
    const web = webs(1);
    const network = {
      attributes: { 'control-port': '3121', 'ip-range-start': '192.0.2.1' },
      portMappings: [],
    };
    const { configuration, ...rest } = cluster({ nodes: [{ name: 'n1' }], resources: [{ ...web, network }] });
    const replica = { id: 'web-0', name: 'web-0', type: 'remote', attributes: [], utilization: [] };
    const nodes = [...configuration.nodes, replica];
    const { state } = computeTransition({ ...rest, configuration: { ...configuration, nodes } });
    const address = state.allResources.find(({ id }) => id === 'web-ip-192.0.2.1');
    expect(address?.assignedTo?.name).toBe('n1');
    // In an opt-in cluster the bundle node is not an allowed node, so the IP address is not probed there.
    const options = attributes({ 'fencing-enabled': 'false', 'symmetric-cluster': 'false' });
    const open: Constraint = {
      kind: 'location',
      id: 'l',
      resource: 'web',
      node: 'n1',
      score: '1',
      sets: [],
      rules: [],
    };
    const running = cluster({
      nodes: [{ name: 'n1', histories: { 'web-podman-0': started('web-podman-0') } }],
      resources: [],
    });
    const closed = { ...configuration, nodes, options, constraints: [open] };
    const probes = computeTransition({ ...running, configuration: closed }).graph.synapses;
    const keys = probes.map(({ action }) => `${action.operationKey} ${action.onNode}`);
    expect(keys).toContain('web-ip-192.0.2.1_monitor_0 n1');
    expect(keys).not.toContain('web-ip-192.0.2.1_monitor_0 web-0');
  });

  test('treats a connection named after a nonexistent replica as an ordinary remote connection', () => {
    const web = webs(3);
    const container = {
      ...web.container,
      attributes: { ...web.container.attributes, 'replicas-per-host': '2' },
    };
    const network = {
      attributes: { 'control-port': '3121', 'ip-range-start': '192.0.2.1' },
      portMappings: [],
    };
    // Agents of the `service` class do not support globally unique instances.
    const child = primitive('web-app', {}, { class: 'service' });
    const { status, ...rest } = cluster({
      nodes: [{ name: 'n1' }],
      resources: [{ ...web, container, network, child }, primitive('p')],
    });
    const remote = { class: 'ocf', provider: 'pacemaker', type: 'remote' };
    const connection = { id: 'web-2', ...remote, operations: started('web-2') };
    const nodes = status.nodes.map((node) => ({ ...node, resources: [connection] }));
    const { synapses } = computeTransition({ ...rest, status: { ...status, nodes } }).graph;
    const there = synapses.filter(({ action }) => action.onNode === 'web-2');
    expect(there.map(({ action }) => action.operationKey).sort()).toEqual([
      'p_monitor_0',
      'web-ip-192.0.2.1_monitor_0',
      'web-podman-0_monitor_0',
    ]);
  });

  test('treats a container as stopped, without fencing, when a probe finds its agent not installed', () => {
    const found = operation('web-podman-0', 'monitor', 1, 5, 7);
    const nodes = [{ name: 'n1', histories: { 'web-podman-0': [found] } }, { name: 'n2' }];
    const { decisions } = computeTransition(cluster({ nodes, resources: [webs(1)] }));
    expect(decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toEqual([
      'Start web-podman-0',
      'Start web-0',
      'Start web-app:0',
    ]);
  });

  test('still probes containers when resource-discovery=exclusive matches no node', () => {
    const nowhere: Constraint = {
      kind: 'location',
      id: 'l',
      resource: 'web',
      resourceDiscovery: 'exclusive',
      sets: [],
      rules: [
        {
          kind: 'rule',
          score: '10',
          expressions: [{ kind: 'attribute', attribute: '#uname', operation: 'eq', value: 'none' }],
        },
      ],
    };
    const input = cluster({ nodes: [{ name: 'n1' }], resources: [webs(1)], constraints: [nowhere] });
    const keys = computeTransition(input).graph.synapses.map(({ action }) => action.operationKey);
    expect(keys).toEqual(['web-podman-0_monitor_0']);
  });

  test('keeps a bundled instance assigned but blocked when its container cannot run', () => {
    const input = cluster({ nodes: [{ name: 'n1' }], resources: [webs(2)] });
    const { state, graph } = computeTransition(input);
    const second = state.allResources.find(({ id }) => id === 'web-app:1');
    expect(second?.assignedTo?.name).toBe('web-1');
    expect(graph.synapses.some(({ action }) => action.operationKey === 'web-app:1_start_0')).toBe(false);
  });

  test('does not block a resource colocated with a bundle unless it is also ordered after it', () => {
    const nodes = [{ name: 'n1', histories: { p: stopped('p') } }];
    const together: Constraint = {
      kind: 'colocation',
      id: 'c',
      sets: [],
      resource: 'p',
      withResource: 'web',
      score: 'INFINITY',
    };
    const blocked = (options: Record<string, string>, quorum: boolean) => {
      const resources = [webs(2), primitive('p', { requires: 'nothing' })];
      const input = cluster({ nodes, resources, constraints: [together], options, quorum });
      return computeTransition(input).decisions.find(({ subject }) => subject === 'p')?.blocked;
    };
    expect(blocked({}, true)).toBe(false);
    expect(blocked({ 'no-quorum-policy': 'freeze' }, false)).toBe(false);
  });

  test('lets replicas share a host unless their bundled resources need the same control port', () => {
    const { child, ...web } = webs(2);
    const attributes = { ...web.container.attributes, 'replicas-per-host': '2' };
    const container = { ...web.container, attributes };
    const started = (inside: Partial<Bundle>) => {
      const resources: Bundle[] = [{ ...web, container, ...inside }];
      const { decisions } = computeTransition(cluster({ nodes: [{ name: 'n1' }], resources }));
      return decisions.filter(({ subject }) => /podman/.test(subject)).map(({ subject }) => subject);
    };
    expect(started({})).toEqual(['web-podman-0', 'web-podman-1']);
    expect(started(child === undefined ? {} : { child })).toEqual(['web-podman-0']);
  });

  test('creates at most one replica per node for an agent that does not support unique instances', () => {
    const web = webs(3);
    const container = {
      ...web.container,
      attributes: { ...web.container.attributes, 'replicas-per-host': '2' },
    };
    const network = { attributes: { 'ip-range-start': '192.0.2.1' }, portMappings: [] };
    const containers = (child: Bundle['child']) => {
      const resources: Bundle[] = [{ ...web, container, network, ...(child ? { child } : {}) }];
      const { state } = computeTransition(cluster({ nodes: three.slice(0, 2), resources }));
      return state.allResources.filter(({ agent }) => agent === 'podman').map(({ id }) => id);
    };
    expect(containers(primitive('app'))).toEqual(['web-podman-0', 'web-podman-1', 'web-podman-2']);
    expect(containers(primitive('app', {}, { class: 'systemd' }))).toEqual(['web-podman-0', 'web-podman-1']);
  });

  test('of two failed containers on one node, keeps the one whose connection can start there', () => {
    const failed = (id: string) => [{ ...operation(id, 'start', 1, 1, 0), id: `${id}_last_failure_0` }];
    const histories = Object.fromEntries(['web-podman-0', 'web-podman-1'].map((id) => [id, failed(id)]));
    const left = (counts: Record<string, string>) => {
      const nodes = [{ name: 'n1', histories, attributes: counts }];
      const { configuration, ...rest } = cluster({ nodes, resources: [webs(2)] });
      const scored = configuration.nodes.map((node) => ({ ...node, score: '30' }));
      const { state } = computeTransition({ ...rest, configuration: { ...configuration, nodes: scored } });
      return state.allResources
        .filter(({ agent, assignedTo }) => agent === 'podman' && assignedTo)
        .map(({ id }) => id);
    };
    expect(left({})).toEqual(['web-podman-0']);
    expect(left({ 'fail-count-web-0#start_0': 'INFINITY' })).toEqual(['web-podman-1']);
  });

  test('counts the utilization of a bundled resource on the host of its container', () => {
    const heavy = {
      ...webs(1),
      child: primitive('app', {}, { utilization: attributes({ cpu: '2' }) }),
    };
    const nodes = [
      { name: 'n1', utilization: { cpu: '1' } },
      { name: 'n2', utilization: { cpu: '4' } },
    ];
    const options = { 'placement-strategy': 'utilization' };
    const { state } = computeTransition(cluster({ nodes, resources: [heavy], options }));
    expect(state.allResources.find(({ id }) => id === 'web-podman-0')?.assignedTo?.name).toBe('n2');
  });
});

describe('cycles', () => {
  const together = (resource: string, withResource: string, score: string): Constraint => ({
    kind: 'colocation',
    id: `${resource}-${withResource}`,
    sets: [],
    resource,
    withResource,
    score,
  });

  test('does not stop an active clone that is in a colocation cycle with an unassigned bundle', () => {
    const inLoop: Clone = { kind: 'clone', id: 'c', meta: [], params: [], child: primitive('a') };
    const constraints = [
      together('p', 'c', '500'),
      together('web', 'p', 'INFINITY'),
      together('c', 'web', 'INFINITY'),
    ];
    const nodes = [{ name: 'n1', histories: { a: started('a') } }];
    const resources = [webs(1), inLoop, primitive('p')];
    const input = cluster({ nodes, resources, constraints });
    const { decisions } = computeTransition(input, HOLDFAST);
    expect(decisions.filter(({ verb }) => verb === 'Stop')).toEqual([]);
  });

  test('puts two containers on one host in a colocation cycle only in Pacemaker mode', () => {
    const constraints = [together('p', 'web', '100'), together('web', 'p', '-100')];
    const { child: _none, ...web } = webs(2);
    const input = cluster({ nodes: [{ name: 'n1' }], resources: [web, primitive('p')], constraints });
    const started = (options: ComputeOptions) =>
      computeTransition(input, options).decisions.map(({ subject }) => subject);
    expect(started(PACEMAKER)).toEqual(['web-podman-0', 'web-podman-1', 'p']);
    // The bundle allows only one container per host.
    expect(started(HOLDFAST)).toEqual(['web-podman-0', 'p']);
  });

  test('keeps an active container on its node when it is colocated with its own dependent', () => {
    const { child: _none, ...web } = webs(1);
    const there: Constraint = {
      kind: 'location',
      id: 'l',
      resource: 'p',
      node: 'n2',
      score: '9',
      sets: [],
      rules: [],
    };
    const constraints = [together('p', 'web', 'INFINITY'), together('web', 'p', '10'), there];
    const nodes = [{ name: 'n1', histories: { 'web-podman-0': started('web-podman-0') } }, { name: 'n2' }];
    const input = cluster({ nodes, resources: [web, primitive('p')], constraints });
    const { decisions } = computeTransition(input, PACEMAKER);
    expect(decisions.map(({ verb, subject, toNode }) => [verb, subject, toNode])).toEqual([
      ['Restart', 'web-podman-0', 'n1'],
    ]);
  });

  test('mergeSort is deterministic with a non-transitive comparator', () => {
    // The comparator is cyclic: 0 sorts before 1, 1 before 2, and 2 before 0.
    const compare = (a: number, b: number) => ((b - a + 3) % 3 === 1 ? -1 : 1);
    expect(mergeSort([0, 1, 2], compare)).toEqual([0, 1, 2]);
    expect(mergeSort([1, 0, 2], compare)).toEqual([1, 2, 0]);
    expect(mergeSort([3, 1, 2, 1.5], (a, b) => Math.trunc(a) - Math.trunc(b))).toEqual([1, 1.5, 2, 3]);
  });
});

test('an instance of an ordered clone starts after all earlier ones', () => {
  const clone: Clone = {
    kind: 'clone',
    id: 'c',
    meta: attributes({ ordered: 'true' }),
    params: [],
    child: primitive('a'),
  };
  const inputs = inputsOf(cluster({ nodes: three, resources: [clone] }), 'a:2_start_0');
  expect(inputs).toContain('a:0_start_0');
  expect(inputs).toContain('a:1_start_0');
});
