import type { Clone, Group, OperationRecord } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { attributes, cluster, operation, primitive, started } from '../small-cluster.ts';

type Cluster = ReturnType<typeof cluster>;

/** Returns the keys and nodes of the actions in the graph, sorted. */
function actions(input: Cluster): string[] {
  const { synapses } = computeTransition(input).graph;
  return synapses.map(({ action }) => `${action.operationKey} ${action.onNode ?? '-'}`).sort();
}

function decisions(input: Cluster): string[] {
  return computeTransition(input).decisions.map(
    ({ verb, subject, reason }) => `${verb} ${subject}${reason === undefined ? '' : `: ${reason}`}`,
  );
}

/** Builds a `last_failure` record, which the history stores in addition to the latest result. */
function lastFailure(id: string, name: string, more: Partial<OperationRecord> = {}): OperationRecord {
  return { ...operation(id, name, 9, 1, 0), id: `${id}_last_failure_0`, ...more };
}

const one = (history: readonly OperationRecord[], more: Partial<Parameters<typeof cluster>[0]> = {}) =>
  cluster({ nodes: [{ name: 'n1', histories: { a: history } }], resources: [primitive('a')], ...more });

describe('changed definitions', () => {
  test('restarts a resource whose start was recorded without a digest', () => {
    const { opDigest: _, ...start } = operation('a', 'start', 2);
    const input = one([start], { options: { 'no-quorum-policy': 'stop' } });
    expect(decisions(input)).toEqual(['Restart a: resource definition change']);
  });

  test('deletes the history of a different agent when probes are disabled', () => {
    const open = { ...operation('a', 'monitor', -1, 193, 7), opStatus: -1 };
    const resources = [primitive('a', {}, { type: 'Other' })];
    const options = { 'enable-startup-probes': 'false' };
    expect(actions(one([open], { resources, options }))).toEqual(['a_delete_0 n1', 'a_start_0 n1']);
    expect(actions(one([open], { resources }))).toEqual(['a_monitor_0 n1', 'a_start_0 n1']);
  });

  test('gives no reason for the restart of a resource that requires neither fencing nor quorum', () => {
    const { opDigest: _, ...start } = operation('a', 'start', 2);
    expect(decisions(one([start], { options: { 'no-quorum-policy': 'ignore' } }))).toEqual(['Restart a']);
  });

  test('clears a failure recorded with different parameters, even without a fail count', () => {
    const probe = { ...operation('a', 'monitor', 1, 7, 7), id: 'a_last_failure_0', opDigest: 'other' };
    expect(actions(one([probe]))).toEqual(['a_clear_failcount_0 n1', 'a_start_0 n1']);
  });

  test('a fail count that is about to be cleared does not ban the node', () => {
    const failure = lastFailure('a', 'start', { opDigest: 'other' });
    const nodes = [
      { name: 'n1', attributes: { 'fail-count-a#start_0': 'INFINITY' }, histories: { a: [failure] } },
    ];
    expect(decisions(cluster({ nodes, resources: [primitive('a')] }))).toEqual(['Recover a']);
  });

  test('does not compare digests on a node in standby', () => {
    const { opDigest: _, ...monitor } = lastFailure('a', 'monitor', { intervalMs: 10_000 });
    const attributes = { standby: 'on', 'fail-count-a#monitor_10000': '1' };
    const histories = { a: [...started('a'), monitor] };
    const nodes = [{ name: 'n1', attributes, histories }];
    expect(actions(cluster({ nodes, resources: [primitive('a')] }))).toEqual(['a_stop_0 n1']);
  });
});

/** Digest of a monitor without parameters and with a timeout of 20 s. */
const ONLY_TIMEOUT = '4811cef7f7f94e3a35a70be7916cb2fd';

describe('expired failures', () => {
  const meta = { 'failure-timeout': '10' };
  const operations = [
    { id: 'a-monitor', attributes: { name: 'monitor', interval: '10s' }, meta: [], params: [] },
  ];
  const input = (id: string, ...earlier: OperationRecord[]) => {
    const monitor = { ...operation('a', 'monitor', 4, 1, 0), intervalMs: 10_000, opDigest: ONLY_TIMEOUT };
    const record = { ...monitor, id, operationKey: 'a_monitor_10000' };
    const histories = { a: [...started('a'), ...earlier, record] };
    return cluster({ nodes: [{ name: 'n1', histories }], resources: [primitive('a', meta, { operations })] });
  };
  const success = { ...operation('a', 'monitor', 3), intervalMs: 10_000, opDigest: ONLY_TIMEOUT };
  const good = { ...success, id: 'a_monitor_10000', operationKey: 'a_monitor_10000' };

  test.each(['a_monitor_10000', 'a_last_failure_0'])(
    'reschedules a monitor whose only record is an expired failure: %s',
    (id) => {
      expect(actions(input(id))).toContain('a_monitor_10000 n1');
    },
  );

  test('does not reschedule a monitor that has an earlier successful result', () => {
    expect(actions(input('a_last_failure_0', good))).not.toContain('a_monitor_10000 n1');
  });

  test('ignores a successful monitor result from before the last start', () => {
    const before = { ...good, callId: 1 };
    expect(actions(input('a_last_failure_0', before))).toContain('a_monitor_10000 n1');
  });
});

test('a failure with on-fail=block outlasts failure-timeout if it has a fail count', () => {
  const operations = [
    { id: 'm', attributes: { interval: '10s', 'on-fail': 'block' }, name: 'monitor', meta: [], params: [] },
  ];
  const failure = { ...lastFailure('a', 'monitor', { opDigest: ONLY_TIMEOUT }), intervalMs: 10_000 };
  const record = { ...failure, operationKey: 'a_monitor_10000' };
  const resources = [primitive('a', { 'failure-timeout': '10', 'target-role': 'Stopped' }, { operations })];
  const stops = (attributes: Record<string, string>) =>
    decisions(
      cluster({
        nodes: [{ name: 'n1', attributes, histories: { a: [...started('a'), record] } }],
        resources,
      }),
    );
  expect(stops({})).toEqual(['Stop a: node availability']);
  expect(stops({ 'fail-count-a#monitor_10000': '1' })).toEqual([]);
});

test('deletes the inconclusive history of a different agent when resource-discovery=never', () => {
  const starting = { ...operation('a', 'migrate_from', 2), callId: -1, rcCode: 193, opStatus: -1 };
  const resources = [primitive('a', {}, { type: 'Other' })];
  const never = { resource: 'a', node: 'n1', score: '0', resourceDiscovery: 'never', sets: [], rules: [] };
  const constraints = [{ kind: 'location' as const, id: 'l', ...never }];
  expect(actions(one([starting], { resources }))).toEqual(['a_monitor_0 n1', 'a_start_0 n1']);
  expect(actions(one([starting], { resources, constraints }))).toEqual(['a_delete_0 n1', 'a_start_0 n1']);
});

test('a group is active on the node where its unmanaged member runs', () => {
  const members = [primitive('a', { 'is-managed': 'false' })];
  const group = { kind: 'group' as const, id: 'g', meta: [], params: [], members };
  const { state } = computeTransition(one(started('a'), { resources: [group] }));
  expect(state.resources.map(({ id, runningOn }) => [id, runningOn.map(({ name }) => name)])).toEqual([
    ['g', ['n1']],
  ]);
});

test('probes again when an operation has been pending for longer than failure-timeout', () => {
  const start = { ...operation('a', 'start', 2), callId: -1, rcCode: 193, opStatus: -1 };
  const planned = (timeout: string) =>
    actions(one([start], { resources: [primitive('a', { 'failure-timeout': timeout })] }));
  expect(planned('10')).toEqual(['a_monitor_0 n1', 'a_start_0 n1']);
  expect(planned('100000')).toEqual(['a_start_0 n1']);
});

test('a failure with timestamp 0 expires, but one without a timestamp does not', () => {
  const failure = operation('a', 'stop', 3, 1, 0);
  const { lastRcChange: _none, ...timeless } = failure;
  const planned = (record: OperationRecord) =>
    actions(one([record], { resources: [primitive('a', { 'failure-timeout': '10' })] }));
  expect(planned({ ...failure, lastRcChange: 0 })).toEqual(['a_monitor_0 n1', 'a_start_0 n1']);
  expect(planned(timeless)).toEqual([]);
});

test('a newer probe that found the migration target stopped counts, whatever its record ID', () => {
  const migration = { migrateSource: 'n1', migrateTarget: 'n2' };
  const to = { ...operation('a', 'migrate_to', 2), ...migration, id: 'a_last_0', onNode: 'n1' };
  const probe = { ...operation('a', 'monitor', 1, 7, 7), id: 'a_last_0', onNode: 'n2', lastRcChange: 1500 };
  const nodes = [
    { name: 'n1', histories: { a: [to] } },
    { name: 'n2', histories: { a: [probe] } },
  ];
  const input = cluster({ nodes, resources: [primitive('a')] });
  expect(actions(input)).toEqual(['a_start_0 n1', 'a_stop_0 n1']);
});

test('a probe that found the migration target stopped is ignored if the target has another monitor record', () => {
  // The expected results are those of `crm_simulate` 2.1.5.
  const migration = { migrateSource: 'n1', migrateTarget: 'n2' };
  const to = { ...operation('a', 'migrate_to', 2, 1, 0), ...migration };
  const probe = { ...operation('a', 'monitor', 2, 7, 7), id: 'a_last_0', lastRcChange: 1500 };
  const failure = { ...operation('a', 'monitor', 1, 1, 7), id: 'a_last_failure_0', lastRcChange: 1400 };
  const stops = (onTarget: (typeof probe)[]) =>
    actions(
      cluster({
        nodes: [
          { name: 'n1', histories: { a: [to] } },
          { name: 'n2', histories: { a: onTarget } },
        ],
        resources: [primitive('a')],
      }),
    ).filter((each) => each.startsWith('a_stop'));
  expect(stops([probe])).toEqual(['a_stop_0 n1']);
  expect(stops([probe, failure])).toEqual(['a_stop_0 n1', 'a_stop_0 n2']);
});

test.each([[], started('a').slice(0, 1)])(
  'does not start a resource with loss-policy=freeze while its ticket is not granted',
  (...history) => {
    const nodes = [{ name: 'n1', histories: { a: history } }];
    const constraints = [
      { kind: 'ticket' as const, id: 't', ticket: 'T', resource: 'a', lossPolicy: 'freeze', sets: [] },
    ];
    const input = cluster({ nodes, resources: [primitive('a')], constraints });
    const known = { ...input, status: { ...input.status, tickets: [{ id: 'T', granted: 'false' }] } };
    expect([...decisions(input), ...decisions(known)]).toEqual([]);
  },
);

test('an instance on a lost node becomes an extra orphan unless clone-max equals the number of nodes', () => {
  const instances = (max: string) => {
    const child = primitive('a', { requires: 'quorum' });
    const meta = attributes({ 'clone-max': max });
    const input = cluster({
      nodes: [{ name: 'n1' }, { name: 'n2', online: false, histories: { a: started('a') } }],
      resources: [{ kind: 'clone', id: 'c', meta, params: [], child }],
      options: { 'fencing-enabled': 'true' },
    });
    return computeTransition(input).state.allResources.filter(({ configured }) => configured.id === 'a')
      .length;
  };
  expect([instances('1'), instances('2'), instances('3')]).toEqual([2, 2, 4]);
});

test('treats a history under the ID of a clone as an orphan', () => {
  const clone = { kind: 'clone' as const, id: 'a', meta: [], params: [], child: primitive('child') };
  const input = cluster({
    nodes: [{ name: 'n1', histories: { a: [...started('a'), operation('a', 'stop', 3)] } }],
    resources: [clone],
  });
  expect(actions(input)).toContain('a_delete_0 n1');
});

describe('a fail count', () => {
  const failedAt = (seconds: number) => {
    const attributes = { 'fail-count-a#monitor_10000': '1', 'last-failure-a#monitor_10000': String(seconds) };
    const nodes = [{ name: 'n1', attributes, histories: { a: started('a') } }];
    const a = primitive('a', { 'failure-timeout': '10', 'migration-threshold': '1' });
    return cluster({ nodes, resources: [a] });
  };

  test('expires after failure-timeout, not exactly at it', () => {
    expect(decisions(failedAt(1990))).toEqual(['Stop a: node availability']);
    expect(decisions(failedAt(1989))).toEqual([]);
  });

  test('sets recheck-by to its expiry time', () => {
    const input = failedAt(1995);
    expect(computeTransition(input).graph.header['recheck-by']).toBe('2006');
    expect(decisions({ ...input, header: { ...input.header, 'execution-date': '2006' } })).toEqual([]);
  });
});

test('a start that returns degraded-promoted fails and leaves the resource promoted', () => {
  const histories = { a: [operation('a', 'start', 1, 191, 0)] };
  const resources = [primitive('a', { 'target-role': 'Stopped' })];
  const [stop] = computeTransition(cluster({ nodes: [{ name: 'n1', histories }], resources })).decisions;
  expect([stop?.verb, stop?.fromRole]).toEqual(['Stop', 'Promoted']);
});

test('does not match a history to a group instance that has an operation pending on another node', () => {
  const pending = (id: string): OperationRecord => ({
    ...operation(id, 'stop', -1, 193, 0),
    opStatus: -1,
  });
  const group: Group = {
    kind: 'group',
    id: 'g',
    meta: [],
    params: [],
    members: [primitive('a'), primitive('b')],
  };
  const clone: Clone = { kind: 'clone', id: 'c', meta: [], params: [], child: group };
  const nodes = [
    { name: 'n1', histories: { b: [pending('b')] } },
    { name: 'n2', histories: { a: [pending('a')] } },
  ];
  const { state } = computeTransition(cluster({ nodes, resources: [clone] }));
  const known = state.allResources.filter(({ historyKnown }) => historyKnown).map(({ id }) => id);
  expect(known).toEqual(['b:0', 'a:1']);
});

test('orders results from a guest and its host by timestamp, because call IDs are per node', () => {
  const start: OperationRecord = { ...operation('a', 'start', 8), onNode: 'n1', lastRcChange: 1000 };
  const failure = (lastRcChange: number) =>
    lastFailure('a', 'monitor', { intervalMs: 10_000, callId: 10, onNode: 'guest', lastRcChange });
  expect(decisions(one([start, failure(900)]))).toEqual([]);
  expect(decisions(one([start, failure(1100)]))).toEqual(['Recover a']);
});

test('after a pending operation of a different agent, probes one instance and deletes the history for others', () => {
  const open = { ...operation('a', 'stop', -1, 193, 0), opStatus: -1 };
  const clone: Clone = {
    kind: 'clone',
    id: 'c',
    meta: [],
    params: [],
    child: primitive('a', {}, { type: 'Other' }),
  };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: started('a') } },
      { name: 'n2', histories: { a: [open] } },
    ],
    resources: [clone],
  });
  const { synapses } = computeTransition(input).graph;
  const onN2 = synapses.flatMap(({ action: { onNode, operation: task, internalOperationKey: key } }) =>
    onNode === 'n2' ? [`${task} ${key}`] : [],
  );
  expect(onN2.sort()).toEqual(['delete a:0_delete_0', 'monitor a:1_monitor_0', 'start a:1_start_0']);
});
