import type { AttributeBlock, RuleExpression } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import {
  attributes,
  cluster,
  operation,
  primitive,
  type SmallNode,
  started,
  stopped,
} from '../small-cluster.ts';

const NODE_2: SmallNode = { name: 'n2', histories: { a: stopped('a') } };

/** Returns the actions of a two-node cluster, given the probe result of `a` on its preferred node, n1. */
function afterProbe(record: ReturnType<typeof operation>, onFail: string): string[] {
  const { configuration, ...rest } = cluster({
    nodes: [{ name: 'n1', histories: { a: [record] } }, NODE_2],
    resources: [primitive('a')],
    constraints: [{ kind: 'location', id: 'l', resource: 'a', node: 'n1', score: '10', sets: [], rules: [] }],
  });
  const operationDefaults = attributes({ 'on-fail': onFail });
  const { synapses } = computeTransition({
    ...rest,
    configuration: { ...configuration, operationDefaults },
  }).graph;
  return synapses.map(({ action }) => `${action.operationKey} ${action.onNode}`).sort();
}

describe('a failed probe', () => {
  test.each(['ignore', 'block', 'stop'])(
    'with "not installed" only bans the node, even with on-fail=%s',
    (onFail) => {
      expect(afterProbe(operation('a', 'monitor', 1, 5, 7), onFail)).toEqual(['a_start_0 n2']);
    },
  );

  test('with "not installed" is repeated after it expires, regardless of earlier results', () => {
    const missing = { ...operation('a', 'monitor', 2, 5, 7), id: 'a_last_failure_0' };
    const input = cluster({
      nodes: [{ name: 'n1', histories: { a: [...stopped('a'), missing] } }],
      resources: [primitive('a', { 'failure-timeout': '10s' })],
    });
    const keys = computeTransition(input).graph.synapses.map(({ action }) => action.operationKey);
    expect(keys.sort()).toEqual(['a_monitor_0', 'a_start_0']);
  });

  test('with "not installed" is disregarded if it was cancelled', () => {
    const cancelled = { ...operation('a', 'monitor', 1, 5, 7), opStatus: 1 };
    expect(afterProbe(cancelled, 'ignore')).toEqual(['a_monitor_0 n1', 'a_start_0 n1']);
  });

  test('with on-fail=ignore is repeated, because the state of the resource is still unknown', () => {
    expect(afterProbe(operation('a', 'monitor', 1, 1, 7), 'ignore')).toEqual([
      'a_monitor_0 n1',
      'a_start_0 n1',
    ]);
  });
});

test('an unimplemented stop blocks the resource, even with on-fail=ignore', () => {
  const history = [operation('a', 'start', 1), operation('a', 'stop', 2, 3, 0)];
  const { configuration, ...rest } = cluster({
    nodes: [{ name: 'n1', histories: { a: history } }],
    resources: [primitive('a')],
  });
  const operationDefaults = attributes({ 'on-fail': 'ignore' });
  const input = { ...rest, configuration: { ...configuration, operationDefaults } };
  expect(computeTransition(input).graph.synapses).toEqual([]);
});

test('retries a start on another node if the first node lacks a secret', () => {
  const start = { ...operation('a', 'start', 1, 1, 0), opStatus: 11 };
  const input = cluster({
    nodes: [{ name: 'n1', histories: { a: [start] } }, NODE_2],
    resources: [primitive('a')],
  });
  const [decision] = computeTransition(input).decisions;
  expect(decision).toMatchObject({ verb: 'Recover', fromNode: 'n1', toNode: 'n2' });
});

test('a result with the expected exit code does not expire, whatever its execution status', () => {
  const start = { ...operation('a', 'start', 1), opStatus: 8 };
  const input = cluster({
    nodes: [{ name: 'n1', histories: { a: [start] } }],
    resources: [primitive('a', { 'failure-timeout': '10s' })],
  });
  expect(computeTransition(input).decisions.map(({ verb }) => verb)).toEqual(['Recover']);
});

test('fences a remote node that is still in the node list but has no connection or node state', () => {
  const connection = { id: 'r', class: 'ocf', provider: 'pacemaker', type: 'remote' };
  const input = cluster({
    nodes: [{ name: 'n1' }],
    resources: [],
    options: { 'fencing-enabled': 'true', 'have-watchdog': 'true' },
  });
  const [state] = input.status.nodes;
  const withRemote = {
    ...input,
    configuration: {
      ...input.configuration,
      nodes: [
        ...input.configuration.nodes,
        { id: 'r', name: 'r', type: 'remote', attributes: [], utilization: [] },
      ],
    },
    status: {
      ...input.status,
      nodes: state
        ? [{ ...state, resources: [{ ...connection, operations: [operation('r', 'stop', 1)] }] }]
        : [],
    },
  };
  expect(computeTransition(withRemote).decisions.map(({ verb, subject }) => `${verb} ${subject}`)).toEqual([
    'Fence (reboot) r',
  ]);
});

test.each(['cancel', 'reload', 'validate-all'])(
  'a %s result does not affect the state of the resource, whatever its exit code',
  (name) => {
    const after = (history: ReturnType<typeof operation>[]): string[] =>
      computeTransition(
        cluster({ nodes: [{ name: 'n1', histories: { a: history } }], resources: [primitive('a')] }),
      ).graph.synapses.map(({ action }) => action.operation);
    for (const record of [operation('a', name, 3), operation('a', name, 3, 1, 0)]) {
      expect(after([operation('a', 'start', 2), record])).toEqual([]);
      expect(after([...stopped('a'), record])).toEqual(['start']);
      // With no other history, the resource is probed before it is started.
      expect(after([record]).sort()).toEqual(['monitor', 'start']);
    }
  },
);

test('deletes the history of a different agent once the state of the resource is known', () => {
  const after = (record: ReturnType<typeof operation>): string[] =>
    computeTransition(
      cluster({
        nodes: [{ name: 'n1', histories: { a: [record] } }],
        resources: [primitive('a', {}, { type: 'Other' })],
      }),
    )
      .graph.synapses.map(({ action }) => action.operation)
      .sort();
  expect(after(operation('a', 'monitor', 1, 7, 7))).toEqual(['delete', 'start']);
  expect(after({ ...operation('a', 'stop', 1, 193, 0), opStatus: -1 })).toEqual(['monitor', 'start']);
});

test('a failed stop fences the node even with on-fail=demote', () => {
  const stop = {
    id: 's',
    name: 'stop',
    attributes: { interval: '0', 'on-fail': 'demote' },
    params: [],
    meta: [],
  };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: [...started('a'), operation('a', 'stop', 3, 1, 0)] } },
      { name: 'n2' },
    ],
    resources: [
      primitive('a', {}, { operations: [stop] }),
      primitive('device', {}, { class: 'stonith', type: 'fence_test' }),
    ],
    options: { 'fencing-enabled': 'true' },
  });
  const { decisions } = computeTransition(input);
  expect(decisions.flatMap(({ verb, subject }) => (verb.startsWith('Fence') ? [subject] : []))).toEqual([
    'n1',
  ]);
});

test('a failed stop with on-fail=restart-container and no container starts nothing elsewhere', () => {
  const attributesOfStop = { interval: '0', 'on-fail': 'restart-container' };
  const stop = { id: 's', name: 'stop', attributes: attributesOfStop, params: [], meta: [] };
  const histories = { a: [...started('a'), operation('a', 'stop', 3, 1, 0)] };
  const input = cluster({
    nodes: [{ name: 'n1', histories }, { name: 'n2' }],
    resources: [primitive('a', {}, { operations: [stop] })],
  });
  expect(computeTransition(input).decisions).toEqual([]);
});

test('a failed demote inherits on-fail from the promoted monitor itself, not from its operation defaults', () => {
  const managed = (own: Record<string, string>, operationDefaults: AttributeBlock[]): boolean | undefined => {
    const monitor = {
      name: 'monitor',
      attributes: { interval: '5', role: 'Promoted', ...own },
      params: [],
      meta: [],
    };
    const child = primitive('a', {}, { operations: [monitor] });
    const input = cluster({
      nodes: [{ name: 'n1', histories: { a: [...started('a'), operation('a', 'demote', 3, 1, 0)] } }],
      resources: [{ kind: 'clone', id: 'c', meta: attributes({ promotable: 'true' }), params: [], child }],
    });
    const configuration = { ...input.configuration, operationDefaults };
    const { allResources } = computeTransition({ ...input, configuration }).state;
    return allResources.find(({ id }) => id === 'a:0')?.managed;
  };
  const ofMonitors: RuleExpression = { kind: 'operation', name: 'monitor' };
  const rules = [{ kind: 'rule', booleanOp: 'and', expressions: [ofMonitors] }] as const;
  expect(managed({ 'on-fail': 'block' }, [])).toBe(false);
  expect(managed({}, [{ rules, pairs: [{ name: 'on-fail', value: 'block' }] }])).toBe(true);
});

test('stop_unexpected keeps the expected instance running even if reloadable parameters changed', () => {
  const [, start] = started('a');
  const outdated = {
    ...start!,
    opDigest: 'old',
    opForceRestart: ' state ',
    opRestartDigest: start!.opDigest!,
  };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: [outdated] } },
      { name: 'n2', histories: { a: [operation('a', 'monitor', 1, 1, 7)] } },
    ],
    resources: [primitive('a', { 'multiple-active': 'stop_unexpected' })],
  });
  const { synapses } = computeTransition(input).graph;
  const stops = synapses.filter(({ action }) => action.operationKey === 'a_stop_0');
  expect(stops.map(({ action }) => action.onNode)).toEqual(['n2']);
});

test('restarts a resource whose pending start has outdated parameters, even reloadable ones', () => {
  const pending = { ...operation('a', 'start', -1, 193, 0), opStatus: -1 };
  const outdated = {
    ...pending,
    opDigest: 'old',
    opForceRestart: ' state ',
    opRestartDigest: pending.opDigest!,
  };
  const verbs = (record: typeof pending) =>
    computeTransition(
      cluster({ nodes: [{ name: 'n1', histories: { a: [record] } }], resources: [primitive('a')] }),
    ).decisions.map(({ verb }) => verb);
  expect(verbs(pending)).toEqual([]);
  expect(verbs(outdated)).toEqual(['Restart']);
});
