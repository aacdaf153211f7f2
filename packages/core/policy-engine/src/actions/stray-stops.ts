import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag } from '../state/ordering.ts';
import { orderActions } from '../steps/add-ordering.ts';
import { stopAction } from '../steps/create-action.ts';

/**
 * Schedules the stops of instances that were started behind the cluster's back. They are created after the orderings
 * have been applied, because those would restart the dependents of the instance that the cluster has started.
 */
export function scheduleStrayStops(state: ClusterState): void {
  for (const { resource, node } of state.strays) {
    const stop = stopAction(state, resource, node, false);
    stop.reason = 'being multiply active';
    for (const start of resource.actionsByTask.get('start') ?? [])
      orderActions(stop, start, OrderFlag.ordered);
  }
}
