import type { OperationRecord, Primitive, Rule, RuleExpression } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../src/index.ts';
import { attributes, cluster, operation, primitive, started, stopped } from './small-cluster.ts';

/** Returns the nodes to be fenced, given the histories of a remote connection and of a resource on its node. */
function fenced(managed: boolean, connection: OperationRecord[], resource: OperationRecord[]): string[] {
  const remote = { class: 'ocf', provider: 'pacemaker', type: 'remote' };
  const { status, ...rest } = cluster({
    nodes: [{ name: 'n1', histories: { far: connection } }],
    resources: [
      primitive('far', { 'is-managed': String(managed) }, remote),
      primitive('a'),
      primitive('device', {}, { class: 'stonith', type: 'fence_test' }),
    ],
    options: { 'fencing-enabled': 'true' },
  });
  const far = {
    id: 'far',
    name: 'far',
    remoteNode: true,
    inCcm: 'true',
    crmd: 'online',
    transientAttributes: attributes({}),
    hasHistory: true,
    resources: [{ id: 'a', class: 'ocf', provider: 'test', type: 'Dummy', operations: resource }],
  };
  const input = { ...rest, status: { ...status, nodes: [...status.nodes, far] } };
  return computeTransition(input).decisions.flatMap(({ verb, subject }) =>
    verb.startsWith('Fence') ? [subject] : [],
  );
}

test('fences a remote node after a failed stop on it, even if its connection is unmanaged', () => {
  const stuck = [...started('a'), operation('a', 'stop', 3, 1, 0)];
  expect(fenced(true, started('far'), stuck)).toEqual(['far']);
  expect(fenced(false, started('far'), stuck)).toEqual(['far']);
});

test('does not fence a remote node when its unmanaged connection fails', () => {
  const failed = { ...operation('far', 'monitor', 3, 1, 0), id: 'far_last_failure_0', intervalMs: 10_000 };
  const lost = [...started('far'), failed];
  expect(fenced(true, lost, started('a'))).toEqual(['far']);
  expect(fenced(false, lost, started('a'))).toEqual([]);
});

test('ignores on-fail from the operation defaults when an unmanaged connection fails', () => {
  const failed = { ...operation('far', 'monitor', 3, 1, 0), id: 'far_last_failure_0', intervalMs: 10_000 };
  const isOnStandby = (managed: string, more: Partial<Primitive>): boolean => {
    const { configuration, ...rest } = cluster({
      nodes: [{ name: 'n1', histories: { far: [...started('far'), failed] } }],
      resources: [primitive('far', { 'is-managed': managed }, more)],
    });
    const operationDefaults = attributes({ 'on-fail': 'standby' });
    const { nodes } = computeTransition({ ...rest, configuration: { ...configuration, operationDefaults } });
    return nodes.some(({ standbyOnFail }) => standbyOnFail);
  };
  const remote = { class: 'ocf', provider: 'pacemaker', type: 'remote' };
  expect(isOnStandby('true', remote)).toBe(true);
  expect(isOnStandby('false', remote)).toBe(false);
  expect(isOnStandby('false', {})).toBe(true);
});

test('a connection with reconnect_interval does not stop before a resource that failed to stop on its node', () => {
  const far = primitive(
    'far',
    {},
    {
      class: 'ocf',
      provider: 'pacemaker',
      type: 'remote',
      params: attributes({ reconnect_interval: '1h' }),
    },
  );
  const failed = { ...operation('far', 'monitor', 3, 1, 0), id: 'far_last_failure_0', intervalMs: 10_000 };
  const { status, ...rest } = cluster({
    nodes: [{ name: 'n1', histories: { far: [...started('far'), failed] } }],
    resources: [far, primitive('a')],
  });
  const stuck = [...started('a'), operation('a', 'stop', 3, 1, 0)];
  const stops = (nodeFenced: string, shutdown: string): boolean => {
    const remote = {
      id: 'far',
      name: 'far',
      remoteNode: true,
      nodeFenced,
      inCcm: 'false',
      crmd: 'online',
      transientAttributes: attributes({ shutdown }),
      hasHistory: true,
      resources: [{ id: 'a', class: 'ocf', provider: 'test', type: 'Dummy', operations: stuck }],
    };
    const input = { ...rest, status: { ...status, nodes: [...status.nodes, remote] } };
    const { synapses } = computeTransition(input).graph;
    return synapses.some(({ action }) => action.operationKey === 'far_stop_0');
  };
  expect(stops('1500', '0')).toBe(false);
  // The connection does stop if the node has not been fenced or is shutting down.
  expect(stops('0', '0')).toBe(true);
  expect(stops('1500', '1900')).toBe(true);
});

test('monitors through an unmanaged connection that is active although its start is unrunnable', () => {
  const monitor = { name: 'monitor', attributes: { interval: '10', role: 'Stopped' }, params: [], meta: [] };
  const remote = { class: 'ocf', provider: 'pacemaker', type: 'remote' };
  const { status, ...rest } = cluster({
    nodes: [{ name: 'n1', histories: { far: started('far'), a: started('a') } }],
    resources: [
      primitive('far', { 'is-managed': 'false' }, remote),
      primitive('base', { 'target-role': 'Stopped' }),
      primitive('other'),
      primitive('a', {}, { operations: [monitor] }),
    ],
    constraints: [
      { kind: 'order', id: 'o', first: 'base', then: 'other', sets: [] },
      { kind: 'colocation', id: 'c', score: 'INFINITY', resource: 'far', withResource: 'other', sets: [] },
    ],
  });
  const far = {
    id: 'far',
    name: 'far',
    remoteNode: true,
    transientAttributes: [],
    hasHistory: true,
    resources: [{ id: 'a', class: 'ocf', provider: 'test', type: 'Dummy', operations: stopped('a') }],
  };
  const members = status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((each) => (each.id === 'far' ? { ...each, ...remote } : each)),
  }));
  const input = { ...rest, status: { ...status, nodes: [...members, far] } };
  const { synapses } = computeTransition(input).graph;
  expect(synapses.map(({ action }) => `${action.operationKey} ${action.onNode}`)).toContain(
    'a_monitor_10000 far',
  );
});

test('reconnect_interval may depend on a date rule but not on a node attribute rule', () => {
  const verb = (expression: RuleExpression): string | undefined => {
    const rules: Rule[] = [{ kind: 'rule', expressions: [expression] }];
    const params = attributes({ reconnect_interval: '1h' }).map((block) => ({ ...block, rules }));
    const far = primitive('far', {}, { provider: 'pacemaker', type: 'remote', params });
    const failed = { ...operation('far', 'monitor', 3, 1, 0), id: 'far_last_failure_0', intervalMs: 10_000 };
    const nodes = [{ name: 'n1', histories: { far: [...started('far'), failed] } }];
    return computeTransition(cluster({ nodes, resources: [far] })).decisions[0]?.verb;
  };
  const isNode = { kind: 'attribute', attribute: '#uname', operation: 'eq', value: 'n1' } as const;
  expect(verb({ kind: 'date', operation: 'gt', start: '1970-01-01' })).toBe('Stop');
  expect(verb({ kind: 'date', operation: 'lt', end: '1970-01-01' })).toBe('Recover');
  expect(verb(isNode)).toBe('Recover');
});
