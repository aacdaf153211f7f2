import { provesStopped, type ReportRegistry } from '@holdfast/cluster-state';
import type { ActionGraph } from '@holdfast/model';
import { executingNode } from '@holdfast/transition';

/**
 * Rewrites the graph so that an instance started as `db:0` is also stopped as `db:0` (rule 20). Once its clone has
 * become anonymous, the policy engine addresses it as `db`, a name for which its node has no history.
 */
export function withNumberedStops(graph: ActionGraph, reports: ReportRegistry): ActionGraph {
  const synapses = graph.synapses.map((synapse) => {
    const { action } = synapse;
    const { resource, operation } = action;
    if (resource?.longId === undefined || (operation !== 'stop' && operation !== 'demote')) return synapse;
    const history = reports.get(executingNode(action))?.histories.get(resource.longId);
    if (history?.copy === undefined || provesStopped(history)) return synapse;
    return { ...synapse, action: { ...action, resource: { ...resource, id: resource.longId } } };
  });
  return { ...graph, synapses };
}
