import type { ReportRegistry } from '@holdfast/cluster-state';
import type { ActionGraph, GraphAction } from '@holdfast/model';
import { executingNode } from '@holdfast/transition';

/**
 * Raises action timeouts to those that the instance was started with, if those are longer. The node uses the original
 * timeout to stop or demote the instance (rule 20), so the leader must wait as long for the result.
 */
export function withOriginalTimeouts(graph: ActionGraph, reports: ReportRegistry): ActionGraph {
  let any = false;
  const synapses = graph.synapses.map((synapse) => {
    const timeout = longerTimeout(synapse.action, reports);
    if (timeout === undefined) return synapse;
    any = true;
    const { action } = synapse;
    const attributes = { ...action.attributes, CRM_meta_timeout: timeout };
    return { ...synapse, action: { ...action, attributes } };
  });
  return any ? { ...graph, synapses } : graph;
}

function longerTimeout(action: GraphAction, reports: ReportRegistry): string | undefined {
  const { kind, operation, resource, attributes } = action;
  if (kind !== 'resource' || resource === undefined) return undefined;
  const timeout = reports.get(executingNode(action))?.histories.get(resource.id)?.copy?.options?.[
    operation
  ]?.timeout;
  return Number(timeout ?? 0) > Number(attributes.CRM_meta_timeout ?? 0) ? timeout : undefined;
}
