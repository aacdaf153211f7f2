import type { ReadOnlyNode } from '@holdfast/cluster-state';
import {
  type ActionGraph,
  type ClusterInformation,
  isTrue,
  type NodeState,
  ownershipSubject,
  type ResourceHistory,
} from '@holdfast/model';
import type { GraphWalker } from '@holdfast/transition';
import type { ClusterViewOptions } from './cluster-view.ts';
import { unattendedHistories } from './unattended-instances.ts';

type Sources = Pick<ClusterViewOptions, 'state' | 'facts'>;
type Walker = Pick<GraphWalker, 'stateOf'>;

/**
 * Adds the instances of clones with `notify=true` that lost nodes own, whose reports the leader has discarded. The
 * transition that fences such a node then notifies the other instances of the implied demotion and stop. Agents rely
 * on that: the replicas of `ocf:heartbeat:pgsql` and `mysql` prepare for a promotion only when told of a demotion.
 */
export function withLostInstances(
  input: ClusterInformation,
  sources: Sources & Pick<ClusterViewOptions, 'fencing'>,
): ClusterInformation {
  const isLost = (name: string) => sources.state.members.get(name)?.status === 'lost';
  if (!sources.fencing || !input.status.nodes.some(({ id }) => isLost(id))) return input;
  return mapNodes(input, (node) =>
    isLost(node.id) && node.resources.length === 0
      ? { ...node, resources: notifyingInstances(sources, node.id) }
      : node,
  );
}

/**
 * The instances of clones with `notify=true` on nodes that were fenced outside a transition: in a tie of two voters, or
 * by an operator's confirmation. The policy engine is shown such a node as still lost, until the other instances have
 * been notified.
 */
export class UnannouncedLosses {
  readonly #context: ReadOnlyNode;
  readonly #losses = new Map<string, { readonly incarnation: number; instances: ResourceHistory[] }>();
  /** The nodes that the newest input shows as lost. */
  #shown: readonly string[] = [];
  /** The transition that announces the losses of `nodes`. */
  #walk:
    | { readonly nodes: readonly string[]; readonly graph: ActionGraph; readonly walker: Walker }
    | undefined;

  constructor(context: ReadOnlyNode) {
    this.#context = context;
  }

  /** Must be called before the fencing confirmation is applied, which releases the node's ownership records. */
  remember(node: string, incarnation: number): void {
    const instances = notifyingInstances(this.#context.replica, node);
    if (instances.length > 0) this.#losses.set(node, { incarnation, instances });
  }

  /** Prepares the next input. A lookahead omits the instances, because it would try to fence their nodes again. */
  begin(isLookahead: boolean): void {
    this.#shown = [];
    if (isLookahead) return;
    const { members } = this.#context.replica.state;
    for (const [node, loss] of this.#losses) {
      // Repeat only what an abort has cut short. A notification that follows the promotion would mislead the agent.
      if (this.#walk?.nodes.includes(node)) {
        const unsent = unsentAbout(node, this.#walk.graph, this.#walk.walker);
        loss.instances = loss.instances.filter(({ id }) => unsent.has(ownershipSubject(id).resource));
      }
      if (loss.instances.length === 0 || (members.get(node)?.incarnation ?? Infinity) > loss.incarnation)
        this.#losses.delete(node);
    }
    this.#walk = undefined;
    this.#shown = [...this.#losses.keys()].filter((node) => members.get(node)?.status === 'fenced');
  }

  show(input: ClusterInformation): ClusterInformation {
    if (this.#shown.length === 0) return input;
    return mapNodes(input, (node) => {
      const resources = this.#shown.includes(node.id) && this.#losses.get(node.id)?.instances;
      return resources ? { ...node, join: 'member', expected: 'member', hasHistory: true, resources } : node;
    });
  }

  /** Turns the fencing of the nodes into pseudo-actions, so that none can be reset a second time. */
  withoutFencing(graph: ActionGraph): ActionGraph {
    if (this.#shown.length === 0) return graph;
    const synapses = graph.synapses.map((synapse) =>
      synapse.action.operation === 'stonith' && this.#shown.includes(synapse.action.onNode ?? '')
        ? { ...synapse, action: { ...synapse.action, kind: 'pseudo' as const } }
        : synapse,
    );
    return { ...graph, synapses };
  }

  /** Records the transition that was computed from the newest input. */
  started(graph: ActionGraph, walker: Walker): void {
    if (this.#shown.length > 0) this.#walk = { nodes: this.#shown, graph, walker };
    else if (this.#losses.size > 0) this.#forgetRecovered(graph);
  }

  /** Forgets the instances that a concurrent transition replaces, because their notifications would come too late. */
  #forgetRecovered({ synapses }: ActionGraph): void {
    const recovered = new Set(
      synapses
        .filter(({ action }) => action.operation === 'promote' || action.operation === 'start')
        .map(({ action }) => ownershipSubject(action.resource?.id ?? '').resource),
    );
    for (const [node, loss] of this.#losses)
      if (this.#context.replica.state.members.get(node)?.status === 'fenced')
        loss.instances = loss.instances.filter(({ id }) => !recovered.has(ownershipSubject(id).resource));
  }
}

/** Returns the resources with a notification about a node that a transition has not delivered. */
function unsentAbout(node: string, { synapses }: ActionGraph, walker: Walker): Set<string> {
  const resources = new Set<string>();
  for (const { id, operation, attributes, resource } of synapses.map(({ action }) => action)) {
    if (operation !== 'notify' || resource === undefined || walker.stateOf(id) === 'done') continue;
    const subjects = attributes[`CRM_meta_notify_${attributes.CRM_meta_notify_operation}_uname`];
    if (subjects?.split(' ').includes(node)) resources.add(ownershipSubject(resource.id).resource);
  }
  return resources;
}

function notifyingInstances({ state, facts }: Sources, node: string): ResourceHistory[] {
  return unattendedHistories(state, facts, node).filter(({ id }) => {
    const placed = facts.primitives.get(ownershipSubject(id).resource);
    const [clone] = placed?.parents ?? [];
    return (
      placed?.exclusive === false && clone !== undefined && isTrue(facts.resolved.meta(clone).get('notify'))
    );
  });
}

function mapNodes(input: ClusterInformation, change: (node: NodeState) => NodeState): ClusterInformation {
  return { ...input, status: { ...input.status, nodes: input.status.nodes.map(change) } };
}
