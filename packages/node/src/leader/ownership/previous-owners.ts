import { type ActionGraph, type GraphAction, OCF, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import { executingNode } from '@holdfast/transition';
import { operationDigests } from '../../member/operation-digests.ts';
import type { ReplicatedState } from '../../replicated/replicated-state.ts';
import type { ReportRegistry } from '../members/report-registry.ts';

/**
 * Tells the agent of a start which node ran the instance until this transition stopped it there or powered that node
 * off. The agent may then omit checks that only a first start needs, such as the search for another user of an address.
 * Nothing in the cluster's safety depends on it.
 */
export class PreviousOwners {
  readonly #state: ReplicatedState;
  /** The owner at the beginning of the transition, by the id of the start action. */
  readonly #owners = new Map<number, { readonly node: string; readonly isLost: boolean }>();

  constructor(state: ReplicatedState, reports: ReportRegistry, graph: ActionGraph) {
    this.#state = state;
    for (const { action } of graph.synapses) {
      if (action.operation !== 'start' || !action.resource) continue;
      const [owner, other] = state.holders.get(action.resource.id) ?? [];
      if (!owner || other || owner.node === executingNode(action)) continue;
      const isLost = state.members.get(owner.node)?.status === 'lost';
      if (isLost || showsRunning(reports.get(owner.node)?.histories.get(action.resource.id), action))
        this.#owners.set(action.id, { node: owner.node, isLost });
    }
  }

  /** Returns the action with `CRM_meta_previous_node`, if there is such a node. */
  addTo(action: GraphAction): GraphAction {
    const owner = this.#owners.get(action.id);
    if (!owner || (owner.isLost && !this.#isPoweredOff(owner.node))) return action;
    return { ...action, attributes: { ...action.attributes, CRM_meta_previous_node: owner.node } };
  }

  /** An operator's confirmation and `unsafe-recovery` do not count, because the node may in fact be running. */
  #isPoweredOff(node: string): boolean {
    const { members, proofs } = this.#state;
    const method = proofs.get(node)?.method;
    return members.get(node)?.status === 'fenced' && (method === 'off' || method === 'reset');
  }
}

/** Returns whether a history shows the instance running with the parameters of this start, and so the same instance. */
function showsRunning(history: ResourceHistory | undefined, start: GraphAction): boolean {
  const { opDigest } = operationDigests(start, { operation: 'start', intervalMs: 0 }, undefined);
  return (history?.operations ?? []).some(
    (each) =>
      each.intervalMs === 0 &&
      each.opStatus === OP_STATUS.done &&
      each.rcCode === OCF.ok &&
      each.opDigest === opDigest,
  );
}
