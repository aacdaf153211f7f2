import type { ReportRegistry } from '@holdfast/cluster-state';
import { breaksTie } from '@holdfast/fencing';
import { type ActionGraph, type GraphAction, OCF, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import { operationDigests } from '@holdfast/operations';
import { executingNode } from '@holdfast/transition';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'replica' | 'nowMs'>;

/** How long an instance may have been stopped, in milliseconds. A move of a database takes several transitions. */
const RECENT_MS = 10_000;

/** The node that an instance is about to leave, or has just left. */
interface Owner {
  readonly node: string;
  readonly sinceMs: number;
  /** The digest of the parameters that the instance ran with; undefined if the node is lost. */
  readonly digest: string | undefined;
}

/**
 * Tells the agent of a start on which node the cluster has just stopped the instance, or which node it has just powered
 * off. The agent may then omit checks that only a first start needs, such as the search for another user of an address.
 * Nothing in the cluster's safety depends on it.
 */
export class PreviousOwners {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  readonly #owners = new Map<string, Owner>();
  /** Per lost node, the log index of the configuration in the first transition after its loss. */
  readonly #lostWith = new Map<string, number>();

  constructor(context: Context, reports: ReportRegistry) {
    this.#context = context;
    this.#reports = reports;
  }

  /** Records the owners of the instances that a transition moves or recovers. Called before it begins. */
  observe(graph: ActionGraph): void {
    const { replica, nowMs: sinceMs } = this.#context;
    const { members, ownershipRecords, configIndex } = replica.state;
    for (const [id, owner] of this.#owners) if (sinceMs - owner.sinceMs > RECENT_MS) this.#owners.delete(id);
    for (const { name: node, status } of members.values()) {
      if (status !== 'lost') {
        this.#lostWith.delete(node);
        continue;
      }
      // A lost node has no history that shows its parameters, so any later change of the configuration counts.
      const isUnchanged = (this.#lostWith.get(node) ?? configIndex) === configIndex;
      if (isUnchanged) this.#lostWith.set(node, configIndex);
      for (const id of ownershipRecords.heldAt(node)) {
        if (isUnchanged && replica.facts.isExclusive(id))
          this.#owners.set(id, { node, sinceMs, digest: undefined });
        else this.#owners.delete(id);
      }
    }
    const actions = graph.synapses.map(({ action }) => action);
    const started = new Set(
      actions.filter(({ operation }) => operation === 'start').map((each) => each.resource?.id),
    );
    for (const action of actions) {
      // A stop without a start is not a move: the operator may be about to give the address to another host.
      if (action.operation !== 'stop' || !action.resource || !started.has(action.resource.id)) continue;
      const node = executingNode(action);
      const digest = runningDigest(this.#reports.get(node)?.histories.get(action.resource.id));
      if (digest !== undefined) this.#owners.set(action.resource.id, { node, sinceMs, digest });
    }
  }

  /** Returns the action with `CRM_meta_previous_node`, if it is the first start after such a stop. */
  addTo(action: GraphAction): GraphAction {
    const id = action.operation === 'start' ? action.resource?.id : undefined;
    const owner = id === undefined ? undefined : this.#owners.get(id);
    if (id === undefined || !owner) return action;
    this.#owners.delete(id);
    if (this.#context.nowMs - owner.sinceMs > RECENT_MS || !this.#isTakeover(action, owner)) return action;
    return { ...action, attributes: { ...action.attributes, CRM_meta_previous_node: owner.node } };
  }

  #isTakeover(start: GraphAction, { node, digest }: Owner): boolean {
    // With other parameters, the start is the first one of a different instance.
    if (digest !== undefined)
      return digest === operationDigests(start, { operation: 'start', intervalMs: 0 }, undefined).opDigest;
    // An operator's confirmation and `unsafe-recovery` do not count, because the node may in fact be running.
    const { members, confirmations } = this.#context.replica.state;
    const method = confirmations.get(node)?.method;
    return members.get(node)?.status === 'fenced' && method !== undefined && breaksTie(method);
  }
}

/** Returns the parameter digest of a healthy instance. A failure may have been caused by what the checks look for. */
function runningDigest(history: ResourceHistory | undefined): string | undefined {
  const latest = history?.operations.at(-1);
  if (latest?.opStatus !== OP_STATUS.done || latest.rcCode !== OCF.ok) return undefined;
  return history?.operations.findLast(({ intervalMs }) => intervalMs === 0)?.opDigest;
}
