import type { NodeState, Primitive } from '@holdfast/model';
import { expect, test } from 'vitest';
import { type ComputeOptions, computeTransition } from '../../src/index.ts';
import { cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

const REMOTE = { class: 'ocf', provider: 'pacemaker', type: 'remote' };

/**
 * Returns the inputs of each action when `a` live-migrates between a cluster node and the remote node `far`, whose
 * connection restarts because its parameters changed.
 */
function actionInputs(from: 'n1' | 'far', host: Primitive, options?: ComputeOptions): Map<string, string[]> {
  const connection = [...stopped('far'), { ...operation('far', 'start', 2), opDigest: 'another' }];
  const { status, ...rest } = cluster({
    nodes: [
      {
        name: 'n1',
        histories: { far: connection, vm: started('vm'), a: from === 'n1' ? started('a') : stopped('a') },
      },
    ],
    resources: [host, primitive('a', { 'allow-migrate': 'true' })],
    constraints: [
      {
        kind: 'location',
        id: 'l',
        resource: 'a',
        node: from === 'n1' ? 'far' : 'n1',
        score: '100',
        sets: [],
        rules: [],
      },
    ],
  });
  const members = status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((each) => (each.id === 'far' ? { ...each, ...REMOTE } : each)),
  }));
  const operations = from === 'n1' ? stopped('a') : started('a');
  const far: NodeState = {
    id: 'far',
    name: 'far',
    remoteNode: true,
    transientAttributes: [],
    hasHistory: true,
    resources: [{ id: 'a', class: 'ocf', provider: 'test', type: 'Dummy', operations }],
  };
  const input = { ...rest, status: { ...status, nodes: [...members, far] } };
  const { synapses } = computeTransition(input, options).graph;
  const names = new Map(synapses.map(({ action }) => [action.id, action.operationKey]));
  return new Map(
    synapses.map(({ action, inputs }) => [action.operationKey, inputs.map((id) => names.get(id) ?? '')]),
  );
}

test('a live migration to a remote node waits for its reconnection except in Pacemaker mode', () => {
  const pacemaker = actionInputs('n1', primitive('far', {}, REMOTE), PACEMAKER);
  expect([...pacemaker.keys()]).not.toContain('a_migrate_to_0');
  expect(pacemaker.get('far_stop_0')).toContain('a_migrate_from_0');
  const ours = actionInputs('n1', primitive('far', {}, REMOTE), HOLDFAST);
  expect(ours.get('a_migrate_to_0')).toContain('far_start_0');
  expect(ours.get('a_migrate_from_0')).toContain('a_migrate_to_0');
});

test('live-migrates a resource off a guest node before the connection stops', () => {
  for (const options of [PACEMAKER, HOLDFAST]) {
    const actions = actionInputs('far', primitive('vm', { 'remote-node': 'far' }), options);
    expect(actions.get('far_stop_0')).toEqual(expect.arrayContaining(['a_migrate_to_0', 'a_stop_0']));
    expect(actions.get('a_stop_0')).toContain('a_migrate_from_0');
  }
});
