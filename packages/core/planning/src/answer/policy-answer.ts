import { type ActionGraph, HoldfastError, type StopFencing } from '@holdfast/model';
import {
  awaitedResources,
  awaitedTickets,
  type Decision,
  delayedStarts,
  describeBlockedStart,
  describeFailure,
  FAILURE_SOURCES,
  FENCING_OPERATIONS,
  type InstanceState,
  isProvisional,
  keptInPlace,
  type NodeModes,
  type PolicyResult,
  type TicketNeed,
} from '@holdfast/policy-engine';
import { type ReasonParts, reasonsByNode } from '@holdfast/protocol';
import { type Exhaustion, exhaustedResources } from './exhausted-resources.ts';
import { fenceBans } from './fence-bans.ts';

/** The part of a policy result that the node needs. */
export interface PolicyAnswer {
  readonly graph: ActionGraph;
  /** Whether the result of the graph may allow a start or a promotion that it does not contain. Default: false. */
  readonly isProvisional?: boolean;
  /** One line per decision for logs and status. */
  readonly summary: readonly string[];
  /** Resource or instance id -> why it is stopped or blocked. */
  readonly reasons: Readonly<Record<string, string>>;
  /** For the `reasons` that list every node: their text split by node, and the closing `remedy`. Default: none. */
  readonly unplaced?: Readonly<
    Record<string, Required<Pick<ReasonParts, 'byNode'>> & { readonly remedy: string }>
  >;
  /** Primitives that depend on a ticket which is revoked or in standby. Default: none. */
  readonly awaitedTickets?: Readonly<Record<string, TicketNeed>>;
  /** Primitives that depend on a disabled one, each with its id. Default: none. */
  readonly awaitedResources?: Readonly<Record<string, string>>;
  /** Instances of globally-unique clones. Default: none. */
  readonly uniqueInstances?: readonly string[];
  /** Moves and restarts that are postponed until nodes have been fenced, by resource. Default: none. */
  readonly postponed?: Readonly<Record<string, PostponedMove>>;
  /** Why an active resource stays where it is, although it should move, stop or restart. Default: none. */
  readonly kept?: Readonly<Record<string, string>>;
  /** State of every instance of every primitive, as the policy engine determined it. */
  readonly instances: readonly InstanceState[];
  /** State of every node, as the policy engine determined it. */
  readonly nodes: readonly NodeModes[];
  /** The nodes on which an instance is active, or to which one is assigned. Default: unknown. */
  readonly usedNodes?: readonly string[];
  /** Per fence device, the nodes from which location constraints ban it. Default: none. */
  readonly fenceBans?: Readonly<Record<string, readonly string[]>>;
  /** The reason for fencing, per node to be fenced. Default: none. */
  readonly fenceReasons?: Readonly<Record<string, string>>;
  /** The fencings that are the first for a resource's failed stops. Default: none. */
  readonly stopFencings?: readonly Required<StopFencing>[];
  /** Resources that should run but have failed on every eligible node, with those nodes. Default: none. */
  readonly exhausted?: Readonly<Record<string, Exhaustion>>;
  /** The nodes that a resource avoids after a crash loop. Default: none. */
  readonly avoided?: readonly { readonly node: string; readonly instance: string }[];
  /** The findings of the nodes that could otherwise take over a resource. Default: none. */
  readonly unready?: readonly {
    readonly node: string;
    readonly resource: string;
    readonly obstacle: string;
    readonly isAhead: boolean;
    readonly isLastChoice: boolean;
  }[];
  /** The starts that only wait for the backoff of a crash loop. Default: none. */
  readonly delayedStarts?: readonly { readonly node: string; readonly instance: string }[];
  /** Warnings about configuration that the policy engine limited or ignored. Default: none. */
  readonly warnings?: readonly string[];
  /** Structured explanation of the decisions, retained with the transition. */
  readonly explanation: unknown;
  /** Set when the engine refused the input; then the graph is empty. */
  readonly error?: string;
}

/** A postponed move or restart of a healthy resource: its description, and the nodes to be fenced first. */
export interface PostponedMove {
  readonly plan: string;
  readonly fencing: readonly string[];
}

/** Reduces a policy result to what the node needs, with a reason for each resource that is blocked or unplaced. */
export function policyAnswer(result: PolicyResult): PolicyAnswer {
  const reasons: Record<string, string> = {};
  const unplaced: Record<string, NonNullable<PolicyAnswer['unplaced']>[string]> = {};
  for (const { subject, blocked, reason } of result.decisions) {
    if (blocked && reason) reasons[subject] = reason;
  }
  const usedNodes = new Set(result.instances.flatMap(({ node }) => node ?? []));
  for (const each of result.explanation) {
    const { resource, nodes } = each;
    const held = describeBlockedStart(each);
    if (held !== undefined) reasons[resource] = held;
    const assigned = nodes.find(({ chosen }) => chosen);
    if (assigned) {
      usedNodes.add(assigned.node);
      continue;
    }
    const why = nodes.map(({ node, whyNot }) => `${node}: ${whyNot ?? 'not allowed'}`).join('; ');
    const hasFailed = nodes.some(({ contributions }) =>
      contributions.some(({ source, score }) => score < 0 && FAILURE_SOURCES.has(source)),
    );
    const help = hasFailed ? `; fix the cause, then run: holdfast resource cleanup ${resource}` : '';
    if (why !== '' && reasons[resource] === undefined)
      unplaced[resource] = { byNode: reasonsByNode(nodes), remedy: help };
    reasons[resource] ??= why === '' ? 'no node is allowed to run it' : `${why}${help}`;
  }
  const fenced = fenceReasons(result);
  return {
    graph: result.graph,
    isProvisional: isProvisional(result.state),
    summary: result.decisions.map(describeDecision),
    reasons,
    unplaced,
    awaitedTickets: awaitedTickets(result),
    awaitedResources: awaitedResources(result),
    uniqueInstances: uniqueInstances(result),
    postponed: postponed(result),
    kept: keptInPlace(result.state),
    instances: result.instances,
    usedNodes: [...usedNodes],
    nodes: result.nodes,
    fenceBans: fenceBans(result.state),
    fenceReasons: fenced,
    stopFencings: result.state.newStopFencings.filter(({ node }) => Object.hasOwn(fenced, node)),
    avoided: result.state.avoided.map(({ id, node }) => ({ node: node.name, instance: id })),
    ...unreadyNodes(result),
    delayedStarts: delayedStarts(result.state),
    exhausted: exhaustedResources(result),
    warnings: result.warnings,
    explanation: { decisions: result.decisions, resources: result.explanation, warnings: result.warnings },
  };
}

function unreadyNodes({ state }: PolicyResult): Pick<PolicyAnswer, 'unready'> {
  const unready = state.unready.map(({ id, node, ...finding }) => ({
    ...finding,
    resource: id,
    node: node.name,
  }));
  return unready.length === 0 ? {} : { unready };
}

function uniqueInstances({ state }: PolicyResult): string[] {
  return state.allResources
    .filter(({ isPrimitive, unique, id, configured }) => isPrimitive && unique && id !== configured.id)
    .map(({ id }) => id);
}

/** Returns the moves and restarts that wait for fencing. No other stop has a fencing action among its inputs. */
function postponed({ graph: { synapses }, decisions }: PolicyResult): Record<string, PostponedMove> {
  const fencings = new Map<number, string>();
  for (const { action } of synapses)
    if (action.operation === 'stonith') fencings.set(action.id, action.onNode ?? '');
  const found: Record<string, PostponedMove> = {};
  if (fencings.size === 0) return found;
  const moves = new Map(decisions.map(({ verb, subject, toNode }) => [subject, verb === 'Move' && toNode]));
  for (const { action, inputs } of synapses) {
    const fencing = inputs.flatMap((input) => fencings.get(input) ?? []);
    const { kind, operation, resource } = action;
    if (kind !== 'resource' || operation !== 'stop' || !resource || fencing.length === 0) continue;
    const target = moves.get(resource.id);
    const plan = target ? `its move to ${target}` : 'its restart';
    found[resource.id] = { plan, fencing };
  }
  return found;
}

/** Returns the reason for fencing each node. If a resource is the cause, it includes the agent's exit reason. */
function fenceReasons({ decisions, state }: PolicyResult): Record<string, string> {
  const reasons: Record<string, string> = {};
  for (const { verb, subject, reason } of decisions) {
    const operation = FENCING_OPERATIONS.get(verb);
    if (operation === undefined || reason === undefined) continue;
    const node = state.nodesByName.get(subject);
    const cause = operation === 'on' ? undefined : node?.fenceCause;
    const resource = state.allResources.find(({ id }) => id === cause);
    const failure = node && resource && describeFailure(state, resource, node);
    reasons[subject] = failure ? `${cause}: ${failure}` : reason;
  }
  return reasons;
}

/** Returns an empty result that carries an error message. */
export function emptyPolicyAnswer(error: string): PolicyAnswer {
  return {
    graph: { header: {}, synapses: [] },
    summary: [],
    reasons: {},
    instances: [],
    nodes: [],
    explanation: null,
    error,
  };
}

/** Returns the result for an input on which the policy engine threw: no actions, and the error for display. */
export function failedPolicyAnswer(error: unknown): PolicyAnswer {
  if (!(error instanceof HoldfastError)) return emptyPolicyAnswer(String(error));
  return emptyPolicyAnswer(error.why === '' ? error.message : `${error.message}: ${error.why}`);
}

function describeDecision(decision: Decision): string {
  const { verb, subject, fromNode, toNode, reason, blocked } = decision;
  const where =
    fromNode && toNode && fromNode !== toNode
      ? ` ${fromNode} -> ${toNode}`
      : ` on ${toNode ?? fromNode ?? '?'}`;
  return `${verb} ${subject}${where}${reason ? ` due to ${reason}` : ''}${blocked ? ' (blocked)' : ''}`;
}
