import { INFINITY_SCORE } from '@holdfast/model';
import { isBeyondThreshold } from '../node-criteria/apply-node-criteria.ts';
import type { ReplicaState } from '../state/bundle-state.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { addColocation } from '../steps/add-colocation.ts';
import { mergeSort } from '../steps/merge-sort.ts';
import { instanceComparison } from './instance-order.ts';
import { instancesOf } from './instance-placement.ts';
import { assignInstances } from './instances.ts';
import { type Assign, recordScores } from './node-assignment.ts';
import { assignPrimitive } from './primitive.ts';

/**
 * Assigns a bundle. The containers come first, like clone instances, so that the hosts are known. Each replica's IP
 * address, connection and bundled instance follow.
 */
export function assignBundle(
  state: ClusterState,
  assign: Assign,
  bundle: ResourceInstance,
  stopIfFail: boolean,
): undefined {
  const data = bundle.bundle;
  // In a colocation loop Pacemaker assigns the bundle again, so its containers can swap nodes forever.
  if (data === undefined || (bundle.assigning && !state.pacemakerCompatible)) return undefined;
  recordScores(state, bundle, 'pcmk__bundle_assign');
  const isPlaced = data.replicas.every(({ container }) => container?.assigned !== false);
  if (bundle.assigned && (isPlaced || !state.pacemakerCompatible)) return undefined;
  bundle.assigning = true;
  const containers = mergeSort(instancesOf(bundle), instanceComparison(state));
  assignInstances(state, assign, bundle, containers, {
    maxTotal: data.replicas.length,
    maxPerNode: data.replicasPerHost,
  });
  for (const replica of data.replicas) assignReplica(state, assign, replica, stopIfFail);
  const { child } = data;
  if (child !== undefined) {
    const own = new Set(data.replicas.map(({ node }) => node));
    for (const node of state.nodes) {
      if (child.allowed.has(node.index)) child.allowed.set(node.index, own.has(node) ? 0 : -INFINITY_SCORE);
    }
    assign(state, child, undefined, stopIfFail);
  }
  bundle.assigning = false;
  bundle.assigned = true;
  return undefined;
}

function assignReplica(
  state: ClusterState,
  assign: Assign,
  replica: ReplicaState,
  stopIfFail: boolean,
): void {
  const { ip, remote, child, container } = replica;
  if (ip !== undefined) assignPrimitive(state, assign, ip, undefined, stopIfFail);
  if (remote !== undefined) {
    const host = container?.assignedTo;
    if (host?.kind === 'remote' && host.connection !== undefined) {
      // A remote host accepts only one cluster node, so the connection to the container must run on that node too.
      addColocation(state, {
        id: '#replica-remote-with-host-remote',
        dependent: remote,
        primary: host.connection,
        dependentRole: Role.unknown,
        primaryRole: Role.unknown,
        score: INFINITY_SCORE,
        nodeAttribute: undefined,
        influence: true,
        internal: true,
      });
    }
    assignPrimitive(state, assign, remote, undefined, stopIfFail);
  }
  if (child === undefined) return;
  for (const node of state.nodes) {
    if (!child.allowed.has(node.index)) continue;
    if (node !== replica.node) child.allowed.set(node.index, -INFINITY_SCORE, '#replica');
    else if (!isBeyondThreshold(state, child, node))
      child.allowed.set(node.index, INFINITY_SCORE, '#replica');
  }
  const clone = child.parent;
  if (clone !== undefined) clone.assigning = true;
  assign(state, child, replica.node, stopIfFail);
  if (clone !== undefined) clone.assigning = false;
}
