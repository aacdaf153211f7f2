import { describe, expect, test } from 'vitest';
import { computeTransition, unpackCluster } from '../../src/index.ts';
import { location } from '../constraints.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

type Result = ReturnType<typeof operation>;

/**
 * Returns the decisions and actions for `a`, given its history on the only node. By default its failures have expired.
 */
function after(
  history: readonly Result[],
  { onFail = 'restart', meta = { 'failure-timeout': '10s' } as Record<string, string> } = {},
): { verbs: string[]; actions: string[] } {
  const { configuration, ...rest } = cluster({
    nodes: [{ name: 'n1', histories: { a: [...history] } }],
    resources: [primitive('a', meta)],
  });
  const operationDefaults = attributes({ 'on-fail': onFail });
  const { decisions, graph } = computeTransition({
    ...rest,
    configuration: { ...configuration, operationDefaults },
  });
  return {
    verbs: decisions.map(({ verb }) => verb),
    actions: graph.synapses.map(({ action }) => action.operationKey ?? '').sort(),
  };
}

describe('an expired result', () => {
  test.each([8, 9])('does not mark the resource as promoted (exit code %i)', (rc) => {
    expect(after([operation('a', 'start', 1, rc, 0)])).toEqual({
      verbs: ['Start'],
      actions: ['a_monitor_0', 'a_start_0'],
    });
  });

  test('of a pending operation causes a new probe', () => {
    const start = { ...operation('a', 'start', -1, 193, 0), opStatus: -1 };
    expect(after([start]).actions).toContain('a_monitor_0');
  });
});

test('on-fail=block outlasts failure-timeout; for unique instances, except in Pacemaker mode', () => {
  const stops = (unique: string, options = PACEMAKER): string[] => {
    const name = unique === 'true' ? 'a:0' : 'a';
    const failed = {
      ...operation(name, 'monitor', 2, 1, 0),
      id: `${name}_monitor_10000`,
      intervalMs: 10_000,
    };
    const history = [operation(name, 'start', 1), { ...failed, operationKey: failed.id, opStatus: 4 }];
    const blocking = {
      name: 'monitor',
      attributes: { interval: '10s', 'on-fail': 'block' },
      params: [],
      meta: [],
    };
    const meta = { 'failure-timeout': '10s', 'target-role': 'Stopped' };
    const child = primitive('a', meta, { operations: [blocking] });
    const clone = { kind: 'clone' as const, id: 'as', meta: attributes({ 'globally-unique': unique }) };
    const counts = {
      [`fail-count-${name}#monitor_10000`]: '3',
      [`last-failure-${name}#monitor_10000`]: '1000',
    };
    const nodes = [{ name: 'n1', histories: { [name]: history }, attributes: counts }];
    const { decisions } = computeTransition(
      cluster({ nodes, resources: [{ ...clone, params: [], child }] }),
      options,
    );
    return decisions.map(({ verb, subject }) => `${verb} ${subject}`);
  };
  expect(stops('false')).toEqual([]);
  expect(stops('true')).toEqual(['Stop a:0']);
  expect(stops('true', HOLDFAST)).toEqual([]);
});

test('an earlier failure expires despite a later blocking failure only in Pacemaker mode', () => {
  const stop = { ...operation('a', 'stop', 1, 1, 0), id: 'a_last_failure_0' };
  const monitor = {
    ...operation('a', 'monitor', 2, 7, 0),
    id: 'a_monitor_10000',
    operationKey: 'a_monitor_10000',
  };
  const found = operation('a', 'monitor', 3, 7, 7);
  const blocking = {
    name: 'monitor',
    attributes: { interval: '10s', 'on-fail': 'block' },
    params: [],
    meta: [],
  };
  const counts = {
    'fail-count-a#stop_0': '3',
    'last-failure-a#stop_0': '1000',
    'fail-count-a#monitor_10000': '1',
  };
  const histories = { a: [stop, { ...monitor, intervalMs: 10_000 }, found] };
  const cleared = (options = PACEMAKER): boolean => {
    const resources = [primitive('a', { 'failure-timeout': '10s' }, { operations: [blocking] })];
    const input = cluster({ nodes: [{ name: 'n1', histories, attributes: counts }], resources });
    const { synapses } = computeTransition(input, options).graph;
    return synapses.some(({ action }) => action.operationKey === 'a_clear_failcount_0');
  };
  expect(cleared()).toBe(true);
  expect(cleared(HOLDFAST)).toBe(false);
});

test('reschedules a monitor with an expired failure on the node being left only in Pacemaker mode', () => {
  const monitor = { ...operation('a', 'monitor', 3, 1, 0), intervalMs: 10_000, id: 'a_last_failure_0' };
  const failed = {
    ...monitor,
    operationKey: 'a_monitor_10000',
    opDigest: '4811cef7f7f94e3a35a70be7916cb2fd',
  };
  const good = { ...failed, id: 'a_monitor_10000', rcCode: 0, opStatus: 0 };
  const history = (last: Result) => ({ a: [...started('a'), last] });
  const operations = [{ name: 'monitor', attributes: { interval: '10s' }, params: [], meta: [] }];
  const resources = [primitive('a', { 'failure-timeout': '10s' }, { operations })];
  const monitors = (input: Parameters<typeof cluster>[0], options = PACEMAKER): string[] =>
    computeTransition(cluster(input), options)
      .graph.synapses.filter(({ action }) => action.operationKey === 'a_monitor_10000')
      .map(({ action }) => action.onNode ?? '')
      .sort();
  const avoid = { kind: 'location' as const, id: 'l', resource: 'a', node: 'n1', score: '-INFINITY' };
  const constraints = [{ ...avoid, sets: [], rules: [] }];
  const moving = {
    nodes: [{ name: 'n1', histories: history(failed) }, { name: 'n2' }],
    resources,
    constraints,
  };
  expect(monitors(moving)).toEqual(['n1', 'n2']);
  expect(monitors(moving, HOLDFAST)).toEqual(['n2']);
  // The resource is unmanaged and active on two nodes. The monitor is rescheduled on the first node whose history
  // contains it.
  const nodes = [
    { name: 'n1', histories: history(good) },
    { name: 'n2', histories: history(failed) },
  ];
  const twice = { nodes, resources, options: { 'fencing-enabled': 'true' } };
  expect(monitors(twice)).toEqual(['n1']);
  expect(monitors(twice, HOLDFAST)).toEqual([]);
});

test('does not apply on-fail to a failure after which a probe found the resource stopped', () => {
  const failed = { ...operation('a', 'start', 1, 1, 0), id: 'a_last_failure_0' };
  const found = { ...operation('a', 'monitor', 2, 7, 7), id: 'a_last_0' };
  expect(after([failed, found], { onFail: 'standby', meta: {} }).verbs).toEqual(['Start']);
});

test.each([2, 5])(
  'a failed stop still blocks when a later probe cannot run the agent (exit code %i)',
  (rc) => {
    const failed = { ...operation('a', 'stop', 1, 1, 0), id: 'a_last_failure_0' };
    const found = { ...operation('a', 'monitor', 2, rc, 7), id: 'a_last_0' };
    const input = cluster({
      nodes: [
        { name: 'n1', histories: { a: [failed, found] } },
        { name: 'n2', histories: { a: stopped('a') } },
      ],
      resources: [primitive('a')],
    });
    expect(computeTransition(input).decisions).toEqual([]);
  },
);

test('a probe that found a resource stopped has the same effect with or without other results', () => {
  const failed = { ...operation('a', 'demote', 1, 1, 0), id: 'a_last_failure_0' };
  const blocking = { name: 'demote', attributes: { 'on-fail': 'block' }, params: [], meta: [] };
  const states = [[], [operation('a', 'notify', 2)]].map((others) => {
    const input = cluster({
      nodes: [
        { name: 'n1', histories: { a: [failed] } },
        { name: 'n2', histories: { a: [...stopped('a'), ...others] } },
      ],
      resources: [primitive('a', {}, { operations: [blocking] })],
    });
    const [resource] = unpackCluster(input, {}).allResources;
    return { role: resource?.role, nextRole: resource?.nextRole, reason: resource?.nextRoleReason };
  });
  expect(states[0]).toEqual(states[1]);
});

test('does not fence the node of an orphaned remote connection for having no node state', () => {
  const connection = {
    id: 'r',
    class: 'ocf',
    provider: 'pacemaker',
    type: 'remote',
    operations: stopped('r'),
  };
  const { status, ...rest } = cluster({
    nodes: [{ name: 'n1' }],
    resources: [primitive('f', {}, { class: 'stonith', type: 'fence_dummy' })],
    options: { 'fencing-enabled': 'true' },
  });
  const nodes = status.nodes.map((node) => ({ ...node, resources: [connection] }));
  const { decisions } = computeTransition({ ...rest, status: { ...status, nodes } });
  expect(decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toEqual(['Start f']);
});

test('does not reschedule an expired pending monitor on the node that the resource leaves', () => {
  const key = 'a_monitor_10000';
  const monitor = {
    ...operation('a', 'monitor', -1, 193, 0),
    id: key,
    operationKey: key,
    intervalMs: 10_000,
  };
  const every10s = { name: 'monitor', attributes: { interval: '10s' }, params: [], meta: [] };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: [...started('a'), { ...monitor, opStatus: -1 }] } },
      { name: 'n2', histories: { a: stopped('a') } },
    ],
    resources: [primitive('a', { 'failure-timeout': '10s' }, { operations: [every10s] })],
    constraints: [location('a', 'n2', '10')],
  });
  const { synapses } = computeTransition(input).graph;
  const monitors = synapses.filter(({ action }) => action.operationKey === key);
  expect(monitors.map(({ action }) => action.onNode)).toEqual(['n2']);
});
