import type { OnFail } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { configuredOnFail } from './failure-strategy.ts';

/**
 * Returns the recovery from a resource's failures on a node, given that its failed stops may cost only one node. What
 * makes a stop fail, such as a bad update, is often the same everywhere, and would get one node fenced after the other.
 * An explicit `on-fail=fence` is not limited.
 */
export function limitStopFencing(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  onFail: OnFail,
): OnFail {
  const earlier = state.input.status.stopFencings;
  if (onFail !== 'fence' || earlier === undefined || !node.online || node.unclean) return onFail;
  const isExplicit = state.failedOperations.some(
    (each) =>
      each.resource === resource &&
      each.node === node &&
      configuredOnFail(state, resource, {
        node,
        task: each.record.operation,
        intervalMs: each.record.intervalMs,
      }) === 'fence',
  );
  if (isExplicit) return onFail;
  const { id } = resource.configured;
  const known = [...earlier, ...state.newStopFencings].find((each) => each.resource === id);
  if (known === undefined) state.newStopFencings.push({ resource: id, node: node.name });
  return known === undefined || known.node === node.name ? 'fence' : 'block';
}
