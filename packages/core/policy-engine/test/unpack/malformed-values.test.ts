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
import { decided } from '../transition-queries.ts';

test.each(['never', '', '2', 'Started'])('treats is-managed="%s" as false', (isManaged) => {
  const resources = [primitive('a', { 'is-managed': isManaged })];
  expect(decided(cluster({ nodes: [{ name: 'n1', histories: { a: stopped('a') } }], resources }))).toEqual(
    [],
  );
});

test('only a valid true value of critical lets a member influence the placement of its group', () => {
  const withCritical = (critical: string): string[] => {
    const members = [primitive('a'), primitive('b', { critical })];
    const place = { kind: 'location' as const, node: 'n1', sets: [], rules: [] };
    return decided(
      cluster({
        nodes: [{ name: 'n1', histories: { a: started('a'), b: stopped('b') } }],
        resources: [{ kind: 'group', id: 'g', meta: [], params: [], members }],
        constraints: [
          { ...place, id: 'l', resource: 'a', score: '-50' },
          { ...place, id: 'm', resource: 'b', score: '100' },
        ],
      }),
    );
  };
  expect(withCritical('true')).toEqual(['Start b']);
  for (const text of ['false', '', '10 s']) expect(withCritical(text), text).toEqual(['Stop a']);
});

describe('a clone', () => {
  const instances = (meta: Record<string, string>): string[] =>
    decided(
      cluster({
        nodes: [{ name: 'n1' }, { name: 'n2' }],
        resources: [{ kind: 'clone', id: 'c', meta: attributes(meta), params: [], child: primitive('a') }],
      }),
    );

  test.each(['foo', '', 'INFINITY'])('has no instances if clone-max or clone-node-max is "%s"', (text) => {
    expect(instances({ 'clone-max': text })).toEqual([]);
    expect(instances({ 'clone-node-max': text })).toEqual([]);
  });

  test('uses the leading integer of clone-max', () => {
    expect(instances({ 'clone-max': '1.9' })).toEqual(['Start a:0']);
  });
});

test('a fail count attribute applies only with the exact resource name, an operation and an interval', () => {
  const after = (name: string): string[] => {
    const nodes: SmallNode[] = [
      { name: 'n1', histories: { a: started('a') }, attributes: { [name]: '1' } },
      { name: 'n2', histories: { a: stopped('a') } },
    ];
    return decided(cluster({ nodes, resources: [primitive('a', { 'migration-threshold': '1' })] }));
  };
  expect(after('fail-count-a#monitor_10000')).toEqual(['Move a']);
  for (const other of ['fail-count-a', 'fail-count-a#', 'fail-count-a#monitor', 'fail-count-a:0#monitor_0'])
    expect(after(other), other).toEqual([]);
});

test('score-attribute uses the leading number of the attribute value', () => {
  const expression = { kind: 'attribute' as const, id: 'e', attribute: 'weight', operation: 'defined' };
  const rule = { kind: 'rule' as const, id: 'r', scoreAttribute: 'weight', expressions: [expression] };
  const input = cluster({
    nodes: [{ name: 'n1' }, { name: 'n2', attributes: { weight: '10 s' } }],
    resources: [primitive('a')],
    constraints: [{ kind: 'location', id: 'l', resource: 'a', sets: [], rules: [rule] }],
  });
  expect(computeTransition(input).decisions).toMatchObject([{ verb: 'Start', toNode: 'n2' }]);
});

describe('a recurring operation', () => {
  const scheduled = (name: string, more: Record<string, string> = {}): string[] => {
    const operations = [{ id: 'o', name, attributes: { interval: '10s', ...more }, params: [], meta: [] }];
    const nodes = [{ name: 'n1', histories: { a: started('a') } }];
    const { synapses } = computeTransition(
      cluster({ nodes, resources: [primitive('a', {}, { operations })] }),
    ).graph;
    return synapses.map(({ action }) => action.operationKey);
  };

  test('may be any action except those that change the state of the resource', () => {
    for (const name of ['monitor', 'notify', 'reload', 'status'])
      expect(scheduled(name)).toEqual([`a_${name}_10000`]);
    for (const name of ['start', 'stop', 'promote', 'demote', 'migrate_to'])
      expect(scheduled(name)).toEqual([]);
  });

  test('is also scheduled for an unmanaged resource', () => {
    const operations = [{ id: 'o', name: 'status', attributes: { interval: '10s' }, params: [], meta: [] }];
    const nodes = [{ name: 'n1', histories: { a: started('a') } }];
    const resources = [primitive('a', { 'is-managed': 'false' }, { operations })];
    const { synapses } = computeTransition(cluster({ nodes, resources })).graph;
    expect(synapses.map(({ action }) => action.operationKey)).toEqual(['a_status_10000']);
  });

  test('is enabled unless enabled is a valid false value', () => {
    expect(scheduled('monitor', { enabled: 'maybe' })).toEqual(['a_monitor_10000']);
    expect(scheduled('monitor', { enabled: 'off' })).toEqual([]);
  });

  test('is never scheduled for a role that the resource cannot have', () => {
    expect(scheduled('monitor', { role: 'Master' })).toEqual([]);
    expect(scheduled('monitor', { role: 'Leader' })).toEqual([]);
  });

  test('is rescheduled when its parameters change, whatever its name', () => {
    const operations = [{ id: 'o', name: 'status', attributes: { interval: '10s' }, params: [], meta: [] }];
    const ran = { ...operation('a', 'status', 3), operationKey: 'a_status_10000', intervalMs: 10_000 };
    const input = cluster({
      nodes: [{ name: 'n1', histories: { a: [...started('a'), ran] } }],
      resources: [primitive('a', {}, { operations })],
    });
    expect(computeTransition(input).graph.synapses.map(({ action }) => action.operationKey)).toEqual([
      'a_status_10000',
    ]);
  });
});

describe('a cluster node', () => {
  const withState = (more: object, nodeAttributes: Record<string, string> = {}): string[] => {
    const input = cluster({
      nodes: [{ name: 'n1' }, { name: 'n2', attributes: nodeAttributes }],
      resources: [primitive('a', {}, { class: 'stonith', type: 'device' })],
      options: { 'fencing-enabled': 'true' },
    });
    const nodes = input.status.nodes.map((node) => (node.name === 'n2' ? { ...node, ...more } : node));
    return decided({ ...input, status: { ...input.status, nodes } }).filter((each) =>
      each.startsWith('Fence'),
    );
  };

  test('is fenced if it is expected to be a member but has no join state', () => {
    expect(withState({ join: undefined })).toEqual(['Fence (reboot) n2']);
    expect(withState({ join: 'down' })).toEqual([]);
  });

  test('is fenced if its terminate attribute is a number above 0', () => {
    expect(withState({}, { terminate: '1min' })).toEqual(['Fence (reboot) n2']);
    expect(withState({}, { terminate: '0' })).toEqual([]);
    expect(withState({}, { terminate: 'INFINITY' })).toEqual([]);
  });

  test('is probed regardless of its probe_complete attribute', () => {
    const input = cluster({
      nodes: [{ name: 'n1', attributes: { probe_complete: 'false' } }],
      resources: [primitive('a')],
    });
    expect(computeTransition(input).graph.synapses.map(({ action }) => action.operationKey)).toEqual([
      'a_start_0',
      'a_monitor_0',
    ]);
  });
});
