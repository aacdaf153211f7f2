import type { Clone, Constraint, NodeState, OperationRecord } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { inputsOf } from '../transition-queries.ts';

// Guards against a cycle: the VM's stop must not wait for a stop that only stopping the VM can imply.
test('stops the failed VM of a guest node without waiting for the resources inside it', () => {
  const failure = {
    ...operation('vm', 'monitor', 3, 1, 0),
    operationKey: 'vm_monitor_10000',
    intervalMs: 10_000,
  };
  const order: Constraint = { kind: 'order', id: 'order', first: 'vm', then: 'app', sets: [] };
  const input = cluster({
    nodes: [
      {
        name: 'n1',
        histories: { vm: [...started('vm'), failure], g: started('g'), fence: started('fence') },
      },
    ],
    resources: [
      primitive('vm', { 'remote-node': 'g' }),
      primitive('app'),
      primitive('fence', {}, { class: 'stonith', type: 'test' }),
    ],
    constraints: [order],
    options: { 'fencing-enabled': 'true' },
  });
  const app = { id: 'app', class: 'ocf', provider: 'test', type: 'Dummy', operations: started('app') };
  const guest: NodeState = {
    id: 'g',
    name: 'g',
    remoteNode: true,
    transientAttributes: [],
    hasHistory: true,
    resources: [app],
  };
  const { graph } = computeTransition({
    ...input,
    status: { ...input.status, nodes: [...input.status.nodes, guest] },
  });
  const keyOf = new Map(graph.synapses.map(({ action }) => [action.id, action.operationKey]));
  const inputsOf = (key: string) =>
    graph.synapses.find(({ action }) => action.operationKey === key)?.inputs.map((id) => keyOf.get(id));
  expect(inputsOf('app_stop_0')).toEqual(['stonith-g-reboot']);
  expect(inputsOf('stonith-g-reboot')).toEqual(['vm_stop_0']);
  expect(inputsOf('vm_stop_0')).not.toContain('app_stop_0');
});

test('does not monitor the connection to a guest node while its VM cannot start', () => {
  const order: Constraint = { kind: 'order', id: 'order', first: 'base', then: 'vm', sets: [] };
  const input = cluster({
    nodes: [{ name: 'n1', utilization: { cpu: '1' } }],
    resources: [
      primitive('vm', { 'remote-node': 'g' }),
      primitive('base', {}, { utilization: attributes({ cpu: '2' }) }),
    ],
    constraints: [order],
    options: { 'placement-strategy': 'utilization' },
  });
  const { graph } = computeTransition(input);
  expect(graph.synapses.map(({ action }) => action.operationKey)).not.toContain('g_monitor_30000');
});

/** Builds the state of guest node `g`, whose VM is the resource `vm` on n1. */
function guest(histories: Readonly<Record<string, readonly OperationRecord[]>>): NodeState {
  const resources = Object.entries(histories).map(([id, operations]) => ({
    id,
    class: 'ocf',
    provider: 'test',
    type: 'Dummy',
    operations,
  }));
  return { id: 'g', name: 'g', remoteNode: true, transientAttributes: [], hasHistory: true, resources };
}

// Pacemaker produces a graph with a cycle for this input.
test.each(['Started', 'Stopped'])(
  'a VM ordered after a clone that has an instance in its guest node reaches role %s',
  (role) => {
    const runs = role === 'Stopped';
    const histories = runs
      ? { vm: started('vm'), g: started('g'), a: started('a') }
      : { vm: stopped('vm'), a: stopped('a') };
    const meta = attributes({ 'clone-max': '2', ordered: 'true' });
    const clone: Clone = { kind: 'clone', id: 'c', meta, params: [], child: primitive('a') };
    const input = cluster({
      nodes: [{ name: 'n1', histories }],
      resources: [clone, primitive('vm', { 'remote-node': 'g', 'target-role': role })],
      constraints: [{ kind: 'order', id: 'order', first: 'c', then: 'vm', sets: [] }],
    });
    const nodes = [...input.status.nodes, guest({ a: runs ? started('a') : stopped('a') })];
    const { synapses } = computeTransition({ ...input, status: { ...input.status, nodes } }).graph;
    const done: string[] = [];
    const ids = new Set<number>();
    for (let before = -1; before !== ids.size;) {
      before = ids.size;
      for (const { action, inputs } of synapses) {
        if (ids.has(action.id) || !inputs.every((id) => ids.has(id))) continue;
        ids.add(action.id);
        done.push(`${action.operation} ${action.resource?.id} ${action.onNode}`);
      }
    }
    expect(done).toHaveLength(synapses.length);
    const order = runs
      ? ['stop a g', 'stop g n1', 'stop vm n1']
      : ['start a n1', 'start vm n1', 'start g n1', 'start a g'];
    expect(done.filter((key) => order.includes(key))).toEqual(order);
  },
);

test('a recurring monitor in a guest waits directly for the connection, but validate-all does not', () => {
  const operations = ['monitor', 'validate-all'].map((name) => ({
    name,
    attributes: { interval: '10s' },
    params: [],
    meta: [],
  }));
  const only: Constraint = {
    kind: 'location',
    id: 'l',
    resource: 'app',
    node: 'g',
    score: 'INFINITY',
    sets: [],
    rules: [],
  };
  const input = cluster({
    nodes: [{ name: 'n1' }],
    resources: [primitive('vm', { 'remote-node': 'g' }), primitive('app', {}, { operations })],
    constraints: [only],
  });
  expect(inputsOf(input, 'app_monitor_10000')).toEqual(['app_start_0', 'g_start_0']);
  expect(inputsOf(input, 'app_validate-all_10000')).toEqual(['app_start_0']);
});
