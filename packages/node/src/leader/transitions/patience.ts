import type { ActionGraph, GraphAction } from '@holdfast/model';
import { placeOf } from '@holdfast/transition';
import type { MemberBoard } from '../members/member-board.ts';

/**
 * Raises action timeouts to those that the instance was started with, if they exceed the configured ones. The node uses
 * the original timeout to stop or demote it (rule 20), so the leader must wait as long for the result.
 */
export function withPatience(graph: ActionGraph, board: MemberBoard): ActionGraph {
  let any = false;
  const synapses = graph.synapses.map((synapse) => {
    const timeout = longerTimeout(synapse.action, board);
    if (timeout === undefined) return synapse;
    any = true;
    const { action } = synapse;
    const attributes = { ...action.attributes, CRM_meta_timeout: timeout };
    return { ...synapse, action: { ...action, attributes } };
  });
  return any ? { ...graph, synapses } : graph;
}

function longerTimeout(action: GraphAction, board: MemberBoard): string | undefined {
  const { kind, operation, resource, attributes } = action;
  if (kind !== 'resource' || resource === undefined) return undefined;
  const timeout = board.get(placeOf(action))?.histories.get(resource.id)?.copy?.options?.[operation]?.timeout;
  return Number(timeout ?? 0) > Number(attributes.CRM_meta_timeout ?? 0) ? timeout : undefined;
}
