import type { ReadOnlyNode } from '@holdfast/cluster-state';
import {
  type ActionGraph,
  type ClusterInformation,
  type GraphAction,
  holdingSubject,
  isTrue,
  type NodeState,
  type ResourceHistory,
} from '@holdfast/model';
import type { GraphWalker } from '@holdfast/transition';
import type { ClusterViewOptions } from './cluster-view.ts';
import { unattendedHistories } from './unattended-instances.ts';

type Sources = Pick<ClusterViewOptions, 'state' | 'facts'>;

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
 * The instances of clones with `notify=true` on the node that lost a tie of two voters. That node is fenced before any
 * transition, so the policy engine is shown it as still lost until the other instances have been notified.
 */
export class TieLoser {
  readonly #context: ReadOnlyNode;
  #node = '';
  #incarnation = 0;
  #instances: readonly ResourceHistory[] = [];
  /** Whether the newest input shows the node as lost. */
  #isShown = false;
  #walk:
    | { readonly notices: readonly GraphAction[]; readonly walker: Pick<GraphWalker, 'stateOf'> }
    | undefined;

  constructor(context: ReadOnlyNode) {
    this.#context = context;
  }

  /** Must be called before the fencing confirmation is applied, which releases the node's ownership records. */
  remember(node: string, incarnation: number): void {
    this.#node = node;
    this.#incarnation = incarnation;
    this.#instances = notifyingInstances(this.#context.replica, node);
  }

  /** Prepares the next input. A lookahead omits the instances, because it would try to fence their node again. */
  begin(isLookahead: boolean): void {
    const member = this.#context.replica.state.members.get(this.#node);
    if (member === undefined || member.incarnation > this.#incarnation) this.#instances = [];
    if (this.#walk && !isLookahead) {
      // Repeat only what an abort has cut short. A notification that follows the promotion would mislead the agent.
      const { notices, walker } = this.#walk;
      const unsent = notices.filter(({ id }) => walker.stateOf(id) !== 'done');
      const resources = new Set(unsent.map(({ resource }) => holdingSubject(resource?.id ?? '').resource));
      this.#instances = this.#instances.filter(({ id }) => resources.has(holdingSubject(id).resource));
      this.#walk = undefined;
    }
    this.#isShown = !isLookahead && this.#instances.length > 0 && member?.status === 'fenced';
  }

  show(input: ClusterInformation): ClusterInformation {
    if (!this.#isShown) return input;
    const lost = { join: 'member', expected: 'member', hasHistory: true, resources: this.#instances };
    return mapNodes(input, (node) => (node.id === this.#node ? { ...node, ...lost } : node));
  }

  /** Turns the node's fencing into a pseudo-action, so that it cannot be reset a second time. */
  withoutFencing(graph: ActionGraph): ActionGraph {
    if (!this.#isShown) return graph;
    const synapses = graph.synapses.map((synapse) =>
      synapse.action.operation === 'stonith' && synapse.action.onNode === this.#node
        ? { ...synapse, action: { ...synapse.action, kind: 'pseudo' as const } }
        : synapse,
    );
    return { ...graph, synapses };
  }

  /** Records the transition that was computed from the newest input. */
  started(graph: ActionGraph, walker: Pick<GraphWalker, 'stateOf'>): void {
    if (!this.#isShown) return;
    const isAboutNode = ({ operation, attributes }: GraphAction) =>
      operation === 'notify' &&
      attributes[`CRM_meta_notify_${attributes.CRM_meta_notify_operation}_uname`]
        ?.split(' ')
        .includes(this.#node);
    this.#walk = { notices: graph.synapses.map(({ action }) => action).filter(isAboutNode), walker };
  }
}

function notifyingInstances({ state, facts }: Sources, node: string): ResourceHistory[] {
  return unattendedHistories(state, facts, node).filter(({ id }) => {
    const placed = facts.primitives.get(holdingSubject(id).resource);
    const [clone] = placed?.parents ?? [];
    return (
      placed?.exclusive === false && clone !== undefined && isTrue(facts.resolved.meta(clone).get('notify'))
    );
  });
}

function mapNodes(input: ClusterInformation, change: (node: NodeState) => NodeState): ClusterInformation {
  return { ...input, status: { ...input.status, nodes: input.status.nodes.map(change) } };
}
