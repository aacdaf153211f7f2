import type { Clone, ClusterInformation } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { type ComputeOptions, computeTransition } from '../../src/index.ts';
import { allStopped, cluster, operation, primitive, started, stopped, up } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

const placed = (input: ClusterInformation): string | undefined =>
  computeTransition(input).state.allResources.find(({ id }) => id === 'a')?.assignedTo?.name;

/** Builds a cluster in which `a` stopped on n1 during a clean shutdown. The current time is 2000. */
function afterShutdown(options: Record<string, string>, lockedSince?: string): ClusterInformation {
  const gone = [...started('a'), operation('a', 'stop', 3)];
  const input = cluster({
    nodes: [
      { name: 'n1', online: false, histories: { a: gone } },
      { name: 'n2', histories: { a: stopped('a') } },
    ],
    resources: [primitive('a')],
    options,
  });
  const nodes = input.status.nodes.map((node) => ({
    ...node,
    expected: node.name === 'n1' ? 'down' : 'member',
    resources: node.resources.map((history) =>
      node.name === 'n1' && lockedSince !== undefined
        ? { ...history, extra: { 'shutdown-lock': lockedSince } }
        : history,
    ),
  }));
  return { ...input, status: { ...input.status, nodes } };
}

describe('a shutdown lock', () => {
  const locks = { 'shutdown-lock': 'true' };

  test('keeps a resource locked to the node that was shut down', () => {
    expect(placed(afterShutdown(locks, '1900'))).toBeUndefined();
  });

  test('applies only with shutdown-lock=true, and only to a resource with a recorded lock', () => {
    expect(placed(afterShutdown({}, '1900'))).toBe('n2');
    expect(placed(afterShutdown(locks))).toBe('n2');
  });

  test('expires after shutdown-lock-limit, not exactly at it, and its history is then deleted', () => {
    const limited = { ...locks, 'shutdown-lock-limit': '100' };
    expect(placed(afterShutdown(limited, '1900'))).toBeUndefined();
    expect(placed(afterShutdown(limited, '1899'))).toBe('n2');
    const keys = computeTransition(afterShutdown(limited, '1899')).graph.synapses.map(
      ({ action }) => `${action.operationKey} ${action.onNode}`,
    );
    expect(keys).toContain('a_lrm_delete_0 n1');
  });

  test('sets recheck-by to its expiry time', () => {
    const { header } = computeTransition(
      afterShutdown({ ...locks, 'shutdown-lock-limit': '1000' }, '1900'),
    ).graph;
    expect(header['recheck-by']).toBe('2901');
  });
});

test('a stop on a node that is shutting down carries the time of the shutdown request', () => {
  const nodes = [
    { name: 'n1', attributes: { shutdown: '1990' }, histories: { a: started('a') } },
    { name: 'n2', histories: { a: stopped('a') } },
  ];
  const stop = (options: Record<string, string>) => {
    const { synapses } = computeTransition(cluster({ nodes, resources: [primitive('a')], options })).graph;
    return synapses.map(({ action }) => action).find(({ operationKey }) => operationKey === 'a_stop_0');
  };
  expect(stop({ 'shutdown-lock': 'true' })?.shutdownLock).toBe('1990');
  expect(stop({})?.shutdownLock).toBeUndefined();
});

test('by default and without fencing, requires=fencing on a lost node does not stop the healthy instance', () => {
  const nodes = [
    { name: 'n1', online: false, histories: { a: started('a') } },
    { name: 'n2', histories: { a: started('a') } },
  ];
  const resources = [primitive('a', { requires: 'fencing' })];
  const input = cluster({ nodes, resources, options: { 'shutdown-lock': 'true' } });
  const keys = (options?: ComputeOptions) =>
    computeTransition(input, options).graph.synapses.map(({ action }) => action.operationKey);
  expect(keys(HOLDFAST)).not.toContain('a_stop_0');
  expect(keys(PACEMAKER)).toContain('a_stop_0');
});

test('clone-max still equals the node count for a lost instance when an unknown remote node is found later', () => {
  const clone: Clone = { kind: 'clone', id: 'c', meta: [], params: [], child: primitive('a') };
  const input = cluster({
    nodes: [
      { name: 'n1', online: false, histories: up('a') },
      { name: 'n2', histories: { ...allStopped('a'), afar: started('afar') } },
    ],
    resources: [clone],
    options: { 'shutdown-lock': 'true' },
  });
  const nodes = input.status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((history) =>
      history.id === 'afar' ? { ...history, provider: 'pacemaker', type: 'remote' } : history,
    ),
  }));
  const { state } = computeTransition({ ...input, status: { ...input.status, nodes } });
  const active = state.allResources.filter(
    ({ configured, runningOn }) => configured.id === 'a' && runningOn.length > 0,
  );
  expect(active.map(({ id }) => id)).toEqual(['a:0']);
});

test('does not lock a resource to an orphaned guest node whose VM has failed', () => {
  const ofRemoved = (id: string, container?: string) => ({
    id,
    class: 'ocf',
    provider: container === undefined ? 'heartbeat' : 'pacemaker',
    type: container === undefined ? 'VirtualDomain' : 'remote',
    operations: [operation(id, 'start', 2, id === 'vm' ? 1 : 0, 0)],
    ...(container && { container }),
  });
  const { status, ...rest } = cluster({
    nodes: [
      { name: 'n1', histories: { a: stopped('a') } },
      { name: 'guest', histories: { a: started('a') } },
    ],
    resources: [primitive('a'), primitive('f', {}, { class: 'stonith', type: 'fence_dummy' })],
    options: { 'shutdown-lock': 'true', 'fencing-enabled': 'true' },
  });
  const [node, guest] = status.nodes;
  const resources = [...(node?.resources ?? []), ofRemoved('vm'), ofRemoved('guest', 'vm')];
  const input = { ...rest, status: { ...status, nodes: [{ ...node!, resources }, guest!] } };
  const nodes = input.configuration.nodes.filter(({ name }) => name !== 'guest');
  expect(placed({ ...input, configuration: { ...input.configuration, nodes } })).toBe('n1');
});
