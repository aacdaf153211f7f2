import type { ReadOnlyNode } from '@holdfast/cluster-state';
import { type ActionGraph, isTrue, type OwnedInstance, ownershipSubject } from '@holdfast/model';
import type { GraphWalker } from '@holdfast/transition';
import { ownedInstances } from './owned-instances.ts';

interface Walk {
  readonly graph: ActionGraph;
  readonly walker: Pick<GraphWalker, 'stateOf'>;
}

interface Loss {
  readonly incarnation: number;
  instances: readonly OwnedInstance[];
  /** Per resource, the transition that is announcing the end of its instance. */
  readonly walks: Map<string, Walk>;
}

/**
 * The instances of clones with `notify=true` that fencing has ended, until the other instances have been notified of
 * the implied demotion and stop. Agents rely on that: the replicas of `ocf:heartbeat:pgsql` and `mysql` prepare for a
 * promotion only when told of a demotion.
 */
export class UnannouncedLosses {
  readonly #context: ReadOnlyNode;
  readonly #losses = new Map<string, Loss>();
  /** The instances in the newest input, by node. */
  #shown: ReadonlyMap<string, readonly OwnedInstance[]> = new Map();
  #isLookahead = false;

  constructor(context: ReadOnlyNode) {
    this.#context = context;
  }

  /** Must be called before the fencing confirmation is applied, which releases the node's ownership records. */
  remember(node: string, incarnation: number): void {
    const instances = notifyingInstances(this.#context, node);
    if (instances.length > 0) this.#losses.set(node, { incarnation, instances, walks: new Map() });
  }

  /** Returns the instances for the next input. A lookahead omits those that a running transition announces. */
  begin(isLookahead: boolean): ReadonlyMap<string, readonly OwnedInstance[]> {
    const { members } = this.#context.replica.state;
    const shown = new Map<string, readonly OwnedInstance[]>();
    for (const [node, loss] of this.#losses) {
      const { walks, incarnation } = loss;
      const member = members.get(node);
      // Repeat only what an abort has cut short. A notification that follows the promotion would mislead the agent.
      loss.instances = loss.instances.filter(({ id }) => !isAnnounced(node, resourceOf(id), walks));
      if (!isLookahead) walks.clear();
      const due = loss.instances.filter(({ id }) => !walks.has(resourceOf(id)));
      if (loss.instances.length === 0 || (member?.incarnation ?? Infinity) > incarnation)
        this.#losses.delete(node);
      else if (member?.status === 'fenced' && due.length > 0) shown.set(node, due);
    }
    this.#shown = shown;
    this.#isLookahead = isLookahead;
    return shown;
  }

  /** Records the transition that was computed from the newest input. */
  started(graph: ActionGraph, walker: Walk['walker']): void {
    const acted = (...operations: string[]) =>
      new Set(
        graph.synapses.flatMap(({ action }) =>
          operations.includes(action.operation) && action.resource ? resourceOf(action.resource.id) : [],
        ),
      );
    for (const [node, loss] of this.#losses) {
      if (this.#context.replica.state.members.get(node)?.status !== 'fenced') continue;
      const [notified, recovered] = [acted('notify'), acted('start', 'promote')];
      const shown = (this.#shown.get(node) ?? []).map(({ id }) => resourceOf(id));
      // A concurrent transition has only some of the resources.
      for (const resource of shown)
        if (!this.#isLookahead || notified.has(resource)) loss.walks.set(resource, { graph, walker });
      // The notifications would come too late for what a concurrent transition recovers without them.
      const isOvertaken = (resource: string) => recovered.has(resource) && !shown.includes(resource);
      loss.instances = loss.instances.filter(({ id }) => !isOvertaken(resourceOf(id)));
    }
  }
}

/** Returns the instances of clones with `notify=true` that a node owns. */
export function notifyingInstances({ replica }: ReadOnlyNode, node: string): OwnedInstance[] {
  const { state, facts } = replica;
  return ownedInstances(state, facts, node).filter(({ id }) => {
    const placed = facts.primitives.get(resourceOf(id));
    const [clone] = placed?.parents ?? [];
    return (
      placed?.exclusive === false && clone !== undefined && isTrue(facts.resolved.meta(clone).get('notify'))
    );
  });
}

/** Returns whether a transition has delivered all its notifications about the instance of a resource on a node. */
function isAnnounced(node: string, resource: string, walks: Loss['walks']): boolean {
  const walk = walks.get(resource);
  if (walk === undefined) return false;
  return walk.graph.synapses.every(({ action: { id, operation, attributes, resource: notified } }) => {
    if (operation !== 'notify' || resourceOf(notified?.id ?? '') !== resource) return true;
    const subjects = attributes[`CRM_meta_notify_${attributes.CRM_meta_notify_operation}_uname`];
    return !subjects?.split(' ').includes(node) || walk.walker.stateOf(id) === 'done';
  });
}

function resourceOf(instance: string): string {
  return ownershipSubject(instance).resource;
}
