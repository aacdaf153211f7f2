import type { NodeState, ResourceHistory } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { bundle } from '../collective-resources.ts';
import { cluster, primitive, started, stopped } from '../small-cluster.ts';

function history(id: string, provider: string, type: string, container?: string): ResourceHistory {
  const operations = started(id);
  return { id, class: 'ocf', provider, type, operations, ...(container === undefined ? {} : { container }) };
}

const APP = history('app', 'test', 'Dummy');

/** Builds the node state of a replica's bundle node. */
const replica = (name: string): NodeState => ({
  id: name,
  name,
  remoteNode: true,
  transientAttributes: [],
  hasHistory: true,
  resources: [APP],
});

/** Returns the active nodes of each orphan of the bundled resource after scaling from three replicas to one. */
function orphanNodes(guests: readonly string[], onMember: readonly ResourceHistory[] = []): string[][] {
  const web = bundle('web', primitive('app'), { replicas: '1' });
  const { status, ...rest } = cluster({ nodes: [{ name: 'n1' }], resources: [web] });
  const running = [0, 1, 2].flatMap((number) => [
    history(`web-podman-${number}`, 'heartbeat', 'podman'),
    history(`web-${number}`, 'pacemaker', 'remote', `web-podman-${number}`),
  ]);
  const members = status.nodes.map((node) => ({ ...node, resources: [...running, ...onMember] }));
  const { state } = computeTransition({
    ...rest,
    status: { ...status, nodes: [...members, ...guests.map(replica)] },
  });
  const left = state.allResources.filter(({ id, removed }) => id === 'app' && removed);
  return left.map(({ runningOn }) => runningOn.map(({ name }) => name));
}

test('creates a separate orphan for each removed replica once a remaining replica has been unpacked', () => {
  expect(orphanNodes(['web-0', 'web-1', 'web-2'])).toEqual([['web-1'], ['web-2']]);
  expect(orphanNodes(['web-1', 'web-0', 'web-2'])).toEqual([['web-1', 'web-0', 'web-2']]);
  expect(orphanNodes(['web-0', 'web-1'], [APP])).toEqual([['n1', 'web-0', 'web-1']]);
});

test('does not probe inside an orphaned container, whichever node lists its connection first', () => {
  const connection = history('web-0', 'pacemaker', 'remote', 'web-podman-0');
  const running = [history('web-podman-0', 'heartbeat', 'podman'), connection];
  const { status, ...rest } = cluster({
    nodes: [{ name: 'n1' }, { name: 'n2' }],
    resources: [primitive('p')],
  });
  const nodes = status.nodes.map((node, index) => ({
    ...node,
    resources: index === 0 ? [{ ...connection, operations: stopped('web-0') }] : running,
  }));
  const { synapses } = computeTransition({
    ...rest,
    status: { ...status, nodes: [...nodes, replica('web-0')] },
  }).graph;
  const probed = synapses.filter(({ action }) => action.operationKey === 'p_monitor_0');
  expect(probed.map(({ action }) => action.onNode).sort()).toEqual(['n1', 'n2']);
});
