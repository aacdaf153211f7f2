import { INFINITY_SCORE } from '@holdfast/model';
import { lacksCapacity } from '../assign/utilization.ts';
import { describeFailback } from '../node-criteria/failback-delay.ts';
import type { ActionExplanation, Decision, NodeExplanation, ResourceExplanation } from '../result.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { CAPACITY_SOURCE, type ScoreChange, sum } from '../state/score-journal.ts';
import { isAvailable } from '../steps/node-available.ts';
import { describeFailure, FAILURE_SOURCES } from './failure-text.ts';
import { describeBans, describeSource } from './score-source-text.ts';

/**
 * Explains each primitive: the decisions, its score on each node with the contributions that add up to it, why other
 * nodes were not chosen, and why each action is required or blocked.
 */
export function explain(state: ClusterState, decisions: readonly Decision[]): ResourceExplanation[] {
  return state.allResources
    .filter((resource) => resource.isPrimitive)
    .map((resource) => ({
      resource: resource.id,
      decisions: decisions.filter(({ subject }) => subject === resource.id),
      nodes: state.nodes.map((node) => explainNode(state, resource, node)),
      actions: resource.actions
        .filter((action) => !action.is(ActionFlag.optional))
        .map((action) => explainAction(action)),
      ...(resource.startHold !== undefined && { hold: resource.startHold }),
    }));
}

/** The contribution for a node that is absent from a resource's allowed nodes, as in an opt-in cluster. */
const NOT_ALLOWED: readonly ScoreChange[] = [{ source: '#not-allowed', score: -INFINITY_SCORE }];

function explainNode(state: ClusterState, resource: ResourceInstance, node: NodeInstance): NodeExplanation {
  const { allowed } = resource;
  const known = allowed.has(node.index);
  const chosen = resource.assignedTo === node && !node.lost;
  const contributions = known ? (allowed.journal?.changesAtAssignment(node.index) ?? []) : NOT_ALLOWED;
  const score = sum(contributions);
  const whyNot = chosen ? undefined : reasonAgainst({ state, resource, node, known, score, contributions });
  return { node: node.name, score, contributions, chosen, ...(whyNot === undefined ? {} : { whyNot }) };
}

interface NodeFacts {
  readonly state: ClusterState;
  readonly resource: ResourceInstance;
  readonly node: NodeInstance;
  /** Whether the node is among the resource's allowed nodes. */
  readonly known: boolean;
  readonly score: number;
  readonly contributions: readonly ScoreChange[];
}

function reasonAgainst({ state, resource, node, known, score, contributions }: NodeFacts): string {
  const problem = nodeProblem(node);
  if (problem !== undefined) return problem;
  if (!known) return 'no location constraint allows this node';
  const ofMember = describeMemberObstacle(resource, node);
  if (ofMember !== undefined) return ofMember;
  if (resource.obstacle !== undefined && score > -INFINITY_SCORE) return resource.obstacle;
  if (resource.isKept && resource.pin && score > -INFINITY_SCORE) return resource.pin.reason;
  if (score <= -INFINITY_SCORE) {
    const bans = contributions.filter((part) => part.score <= -INFINITY_SCORE).map(({ source }) => source);
    const later =
      bans.every((source) => source === '#group-members') && describeGroupFailback(state, resource, node);
    if (later) return later;
    const failure = bans.some((source) => FAILURE_SOURCES.has(source))
      ? describeFailure(state, resource, node)
      : undefined;
    const others = failure === undefined ? bans : bans.filter((source) => !FAILURE_SOURCES.has(source));
    return [
      ...(failure === undefined ? [] : [failure]),
      ...(others.length === 0 ? [] : [describeBans(others)]),
    ].join(', ');
  }
  if (score < 0) {
    const against = contributions
      .filter((part) => part.score < 0)
      .map(({ source }) => describeSource(source));
    return `its score is negative (${[...new Set(against)].join(', ')})`;
  }
  const chosen = resource.assignedTo;
  const later = describeFailback(state, { resource, node, lead: scoreMarginOver(resource, node) });
  if (later !== undefined) return later;
  if (!resource.managed) return 'the resource is unmanaged, so the cluster does not move it';
  if (chosen === undefined) return 'the resource is not assigned to any node';
  const best = resource.allowed.score(chosen.index);
  const lead = `${chosen.name} ${best > score ? 'has a higher score' : 'was chosen with an equal score'}`;
  // Resources that were assigned later may have filled the node, so no ban records that.
  return lacksCapacity(state, resource, node) ? `${describeSource(CAPACITY_SOURCE)}, and ${lead}` : lead;
}

/** Names the member of a resource's group whose broken agent or crash loop keeps the group off a node. */
function describeMemberObstacle(resource: ResourceInstance, node: NodeInstance): string | undefined {
  if (resource.assignedTo === undefined || resource.top().isClone) return undefined;
  for (const member of resource.parent?.isGroup ? resource.parent.children : [resource]) {
    if (member.hasBrokenAgent) return `${member.id} cannot be moved until its agent is repaired`;
    const changes =
      member === resource ? [] : (member.allowed.journal?.changesAtAssignment(node.index) ?? []);
    if (changes.some(({ source }) => source === 'crash loop'))
      return `${member.id}: ${describeSource('crash loop')}`;
  }
  return undefined;
}

function scoreMarginOver({ assignedTo, allowed }: ResourceInstance, node: NodeInstance): number {
  return assignedTo === undefined ? 0 : allowed.score(assignedTo.index) - allowed.score(node.index);
}

/** Describes a group member's delayed failback, which the first member determines for the whole group. */
function describeGroupFailback(
  state: ClusterState,
  { parent }: ResourceInstance,
  node: NodeInstance,
): string | undefined {
  const first = parent?.isGroup ? parent.children[0] : undefined;
  return first && describeFailback(state, { resource: first, node, lead: scoreMarginOver(first, node) });
}

/** Describes why a node can run no resources at all, or returns undefined if it can. */
export function nodeProblem(node: NodeInstance): string | undefined {
  if (!node.online) return 'the node is offline';
  if (node.unclean) return 'the node is unclean';
  if (node.shutdown) return 'the node is shutting down';
  if (node.standby) return 'the node is in standby';
  if (node.maintenance) return 'the node is in maintenance mode';
  return isAvailable(node) ? undefined : 'the node cannot run resources';
}

function explainAction(action: Action): ActionExplanation {
  const blockedBy: string[] = [];
  for (const { first, flags } of action.before) {
    if (flags === 0 || first.is(ActionFlag.runnable)) continue;
    if (!first.is(ActionFlag.optional) || (flags & OrderFlag.unrunnableFirstBlocks) !== 0)
      blockedBy.push(first.key);
  }
  return {
    key: action.key,
    ...(action.node === undefined ? {} : { node: action.node.name }),
    ...(action.reason === undefined ? {} : { reason: action.reason }),
    runnable: action.is(ActionFlag.runnable),
    ...(action.blocker && { blocker: { resource: action.blocker.resource?.id, task: action.blocker.task } }),
    blockedBy,
  };
}
