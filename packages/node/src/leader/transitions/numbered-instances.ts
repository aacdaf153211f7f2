import type { ActionGraph } from '@holdfast/model';
import { placeOf } from '@holdfast/transition';
import { provesStopped } from '../../member/operation-history.ts';
import type { MemberBoard } from '../members/member-board.ts';

/**
 * The graph in which an instance that was started as `db:0` is also stopped as `db:0` (rule 20). After its clone has
 * become anonymous, the policy engine addresses it as `db`, a name under which its node has no record of it.
 */
export function withNumberedStops(graph: ActionGraph, board: MemberBoard): ActionGraph {
  const synapses = graph.synapses.map((synapse) => {
    const { action } = synapse;
    const { resource, operation } = action;
    if (resource?.longId === undefined || (operation !== 'stop' && operation !== 'demote')) return synapse;
    const history = board.get(placeOf(action))?.histories.get(resource.longId);
    if (history?.copy === undefined || provesStopped(history)) return synapse;
    return { ...synapse, action: { ...action, resource: { ...resource, id: resource.longId } } };
  });
  return { ...graph, synapses };
}
