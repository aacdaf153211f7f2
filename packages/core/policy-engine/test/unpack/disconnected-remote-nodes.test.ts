import type { ClusterInformation, OperationRecord, Resource } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { bundle, clone } from '../collective-resources.ts';
import { cluster, operation, primitive, started, stopped } from '../small-cluster.ts';

/**
 * Builds a cluster with one node that runs `z`, one offline node, and a disconnected remote node that has the given
 * histories.
 */
function withRemote(
  resources: readonly Resource[],
  histories: Record<string, readonly OperationRecord[]>,
  options: Record<string, string>,
): ClusterInformation {
  const far = primitive('far', {}, { provider: 'pacemaker', type: 'remote' });
  const { status, ...rest } = cluster({
    nodes: [
      { name: 'n1', histories: { z: started('z') } },
      { name: 'n2', online: false },
    ],
    resources: [far, ...resources],
    options,
  });
  const node = {
    id: 'far',
    name: 'far',
    remoteNode: true,
    inCcm: 'true',
    crmd: 'online',
    transientAttributes: [],
    hasHistory: true,
    resources: Object.entries(histories).map(([id, operations]) => ({
      id,
      class: 'ocf',
      provider: id.includes('podman') ? 'heartbeat' : 'test',
      type: id.includes('podman') ? 'podman' : 'Dummy',
      operations,
    })),
  };
  return { ...rest, status: { ...status, nodes: [...status.nodes, node] } };
}

test('an unmanaged bundle on an unreachable node does not count as active, so it is assigned later', () => {
  const input = withRemote(
    [bundle('web', primitive('app'), { replicas: '1' }, { maintenance: 'true' }), primitive('z')],
    { 'web-podman-0': [operation('web-podman-0', 'monitor', 1, 0, 7)] },
    { 'placement-strategy': 'balanced', 'fencing-enabled': 'true', 'have-watchdog': 'true' },
  );
  const order = computeTransition(input).state.resources.map(({ id }) => id);
  expect(order.indexOf('z')).toBeLessThan(order.indexOf('web'));
});

test('the history of an orphan instance on a lost node does not replace the probe of one that starts there', () => {
  const members = [primitive('a'), primitive('b', { requires: 'quorum' })];
  const pair = { kind: 'group', id: 'pair', meta: [], params: [], members } as const;
  const input = withRemote(
    [
      clone('c', pair, { 'clone-max': '2' }),
      primitive('device', {}, { class: 'stonith', type: 'fence_test' }),
    ],
    { a: started('a'), b: stopped('b') },
    { 'fencing-enabled': 'true' },
  );
  const { synapses } = computeTransition(input).graph;
  const probes = synapses.filter(({ action }) => action.operation === 'monitor' && action.onNode === 'far');
  expect(probes.map(({ action }) => action.operationKey)).toEqual(['b:0_monitor_0']);
});
