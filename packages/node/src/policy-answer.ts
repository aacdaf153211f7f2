import { HoldfastError } from '@holdfast/model';
import {
  awaitedTickets,
  type Decision,
  describeBlockedStart,
  describeFailure,
  FAILURE_SOURCES,
  FENCING_OPERATIONS,
  type PolicyResult,
} from '@holdfast/policy-engine';
import { reasonsByNode } from '@holdfast/protocol';
import { exhaustedResources } from './exhausted-resources.ts';
import { fenceBans } from './fence-bans.ts';
import type { PolicyAnswer, PostponedMove } from './io.ts';

/** Reduces a policy result to what the node needs, with a reason for each resource that is blocked or unplaced. */
export function policyAnswer(result: PolicyResult): PolicyAnswer {
  const reasons: Record<string, string> = {};
  const unplaced: Record<string, NonNullable<PolicyAnswer['unplaced']>[string]> = {};
  for (const { subject, blocked, reason } of result.decisions) {
    if (blocked && reason) reasons[subject] = reason;
  }
  for (const each of result.explanation) {
    const { resource, nodes } = each;
    const held = describeBlockedStart(each);
    if (held !== undefined) reasons[resource] = held;
    if (nodes.some(({ chosen }) => chosen)) continue;
    const why = nodes.map(({ node, whyNot }) => `${node}: ${whyNot ?? 'not allowed'}`).join('; ');
    const hasFailed = nodes.some(({ contributions }) =>
      contributions.some(({ source, score }) => score < 0 && FAILURE_SOURCES.has(source)),
    );
    const help = hasFailed ? `; fix the cause, then run: holdfast resource cleanup ${resource}` : '';
    if (why !== '' && reasons[resource] === undefined)
      unplaced[resource] = { byNode: reasonsByNode(nodes), remedy: help };
    reasons[resource] ??= why === '' ? 'no node is allowed to run it' : `${why}${help}`;
  }
  return {
    graph: result.graph,
    summary: result.decisions.map(describeDecision),
    reasons,
    unplaced,
    awaitedTickets: awaitedTickets(result),
    uniqueInstances: uniqueInstances(result),
    postponed: postponed(result),
    instances: result.instances,
    nodes: result.nodes,
    fenceBans: fenceBans(result.state),
    fenceReasons: fenceReasons(result),
    exhausted: exhaustedResources(result),
    warnings: result.warnings,
    explanation: { decisions: result.decisions, resources: result.explanation, warnings: result.warnings },
  };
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
    found[resource.id] = { plan: target ? `its move to ${target}` : 'its restart', fencing };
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
