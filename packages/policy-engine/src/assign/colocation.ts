import { addScores, INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { anyAvailable } from '../steps/node-available.ts';
import { assignTo } from './assign-state.ts';
import { hostOf, intersectNodes, placeFor, samePlace } from './colocation-nodes.ts';
import { compatibleInstance, instanceOn } from './compatible-instance.ts';
import { homeOf, isBlocked, locationOf } from './instance-placement.ts';
import { placeWithPromoted, promoteWithPromoted } from './promoted-colocation.ts';

/*
 * Colocation, once the primary has its node.
 *
 * Rule for placement: on nodes that match the primary's (same node, or same value of the node attribute) the
 * score is added; if it is +INFINITY, the other nodes are banned instead. If the primary has no node, the
 * score counts against every node. An optional colocation that would leave no node is not applied. A colocation
 * of a role that the dependent will not have does not place it.
 *
 * Rule for roles: if the dependent already has its node and the colocation names a promotion role, the score
 * goes to the promotion priority of the dependent instead (subtracted for the unpromoted role); +INFINITY and
 * no match mean that the dependent cannot be promoted.
 *
 * A group as primary stands for its last member (mandatory) or first member (optional); as dependent only its
 * first member is placed, the others follow. With `collocated=false` it is in no one place: each member counts for an
 * optional colocation with it, and a mandatory one is not applied.
 */

/** Effect of a colocation on this pair now: on the dependent's role, on its place, or none. */
function colocationEffect(
  dependent: ResourceInstance,
  primary: ResourceInstance,
  colocation: Colocation,
): 'none' | 'role' | 'location' {
  if (!primary.assigned) return 'none';
  const { dependentRole, primaryRole } = colocation;
  if (decidesRole(dependent, colocation)) return 'role';
  if (dependent.assigned) return 'none';
  if (excludes(dependent, dependentRole) || excludes(primary, primaryRole)) return 'none';
  return 'location';
}

/** True if a colocation is about a role that a resource will not have. What is not promotable has only `Started`. */
function excludes(resource: ResourceInstance, role: Role): boolean {
  return role !== Role.unknown && role !== actor(resource).nextRole;
}

/** An instance that has its node: a role in the colocation is about whether it is promoted there. */
function decidesRole(dependent: ResourceInstance, colocation: Colocation): boolean {
  const acting = actor(dependent);
  return colocation.dependentRole >= Role.unpromoted && acting.parent?.promotable === true && acting.assigned;
}

/** The resource whose role counts: for the container of a bundle, the one inside. */
function actor(resource: ResourceInstance): ResourceInstance {
  const { replica } = resource;
  return replica?.container === resource ? (replica.child ?? resource) : resource;
}

/** Applies a colocation to one dependent (a primitive or group), whatever kind the primary is. */
export function applyColocation(
  state: ClusterState,
  dependent: ResourceInstance,
  primary: ResourceInstance,
  colocation: Colocation,
): void {
  if (dependent.isGroup && !decidesRole(dependent, colocation)) {
    const first = dependent.children[0];
    if (first !== undefined) applyColocation(state, first, primary, colocation);
    return;
  }
  // What is in no one place is not with anything, and so nothing that it must be with decides its role.
  if (!dependent.hasPlace && (colocation.score >= INFINITY_SCORE || primary.isCollective)) return;
  switch (primary.kind) {
    case 'primitive':
      applyWithPrimitive(state, dependent, primary, colocation);
      return;
    case 'group': {
      if (!primary.assigned) return;
      for (const member of standingFor(primary, colocation))
        applyColocation(state, dependent, member, colocation);
      return;
    }
    case 'clone':
      applyWithClone(state, dependent, primary, colocation);
      return;
    case 'bundle':
      applyWithBundle(state, dependent, primary, colocation);
  }
}

/** The members of a group that count for what is placed with it. */
function standingFor(group: ResourceInstance, { score }: Colocation): readonly ResourceInstance[] {
  const isMandatory = score >= INFINITY_SCORE;
  if (!group.isCollocated) return isMandatory ? [] : group.children;
  return isMandatory ? group.children.slice(-1) : group.children.slice(0, 1);
}

function applyWithPrimitive(
  state: ClusterState,
  dependent: ResourceInstance,
  primary: ResourceInstance,
  colocation: Colocation,
): void {
  switch (colocationEffect(dependent, primary, colocation)) {
    case 'role':
      applyToPriority(dependent, primary, colocation);
      return;
    case 'location':
      applyToScores(state, dependent, primary, colocation);
  }
}

function applyToScores(
  state: ClusterState,
  dependent: ResourceInstance,
  primary: ResourceInstance,
  colocation: Colocation,
): void {
  const { score } = colocation;
  const at = primary.assignedTo;
  // Avoiding something that is nowhere is no restriction.
  if (at === undefined && score < 0) return;
  const place = at === undefined ? undefined : placeFor(at, colocation, primary);
  const work = dependent.allowed.copy();
  for (const node of state.nodes) {
    if (!work.has(node.index)) continue;
    if (at === undefined) work.add(node.index, -score, colocation.id);
    else if (samePlace(placeFor(node, colocation, dependent), place)) {
      // A requirement bans the other nodes; it is no preference for this one.
      if (score < INFINITY_SCORE) work.add(node.index, score, colocation.id);
    } else if (score >= INFINITY_SCORE) work.set(node.index, -INFINITY_SCORE, colocation.id);
  }
  if (Math.abs(score) >= INFINITY_SCORE || anyAvailable(state, work)) {
    dependent.allowed.assign(work, colocation.id);
  }
}

function applyToPriority(
  dependent: ResourceInstance,
  primary: ResourceInstance,
  colocation: Colocation,
): void {
  const at = primary.assignedTo;
  const own = locationOf(dependent);
  if (own === undefined) return;
  const { score, dependentRole, primaryRole } = colocation;
  // What is nowhere has no role that could be another one; it counts where the node has no value to compare either.
  if (at !== undefined && excludes(primary, primaryRole)) return;
  const place = at === undefined ? undefined : placeFor(at, colocation, primary);
  const together = samePlace(place, placeFor(own, colocation, dependent));
  if (!together) {
    if (score >= INFINITY_SCORE && dependentRole === Role.promoted) dependent.priority = -INFINITY_SCORE;
    return;
  }
  const added = dependentRole === Role.unpromoted ? -score : score;
  dependent.priority = addScores(dependent.priority, added);
  // A group's first member stands for it, and its actions go by that, too.
  const first = dependent.children[0];
  if (first !== undefined) first.priority = addScores(first.priority, added);
}

/*
 * Colocation with a clone.
 *
 * - With a role of a promotable clone: see promoted-colocation.
 * - If both are clones with interleave, each instance goes with the instance that would be on its node; a
 *   mandatory one without partner cannot run.
 * - Otherwise a mandatory colocation allows the nodes where the clone will have an instance, and an optional
 *   one adds its score for each instance.
 */
function applyWithClone(
  state: ClusterState,
  dependent: ResourceInstance,
  clone: ResourceInstance,
  colocation: Colocation,
): void {
  // In a loop of colocations the clone may be still without nodes; then it says nothing.
  if (!clone.assigned) return;
  if (clone.promotable) {
    if (colocation.primaryRole !== Role.unknown) {
      if (!dependent.assigned) {
        placeWithPromoted(state, dependent, clone, colocation);
        return;
      }
      if (colocation.dependentRole === Role.promoted) {
        promoteWithPromoted(state, dependent, clone, colocation);
        return;
      }
    }
  }
  if (interleaves(state, dependent, clone, colocation)) {
    const partner = compatibleInstance(state, dependent, clone, Role.unknown, false);
    if (partner !== undefined) applyColocation(state, dependent, partner, colocation);
    else if (colocation.score >= INFINITY_SCORE) {
      takeAway(state, dependent);
    }
    return;
  }
  if (colocation.score >= INFINITY_SCORE) {
    const nodes: { node: NodeInstance; score: number }[] = [];
    for (const instance of clone.children) {
      // A group whose members are apart is on no node.
      const node = homeOf(instance);
      if (node !== undefined && !isBlocked(instance))
        nodes.unshift({ node, score: instance.allowed.score(node.index) });
    }
    intersectNodes(state, dependent, colocation, nodes, false);
    return;
  }
  for (const instance of clone.children) applyColocation(state, dependent, instance, colocation);
}

/** Takes away the node of an instance that has no partner there and must. */
function takeAway({ pacemakerCompatible }: ClusterState, instance: ResourceInstance): void {
  const [first] = instance.children;
  // Pacemaker unassigns only the first member of a group, so that unordered members keep running.
  const leaving = !pacemakerCompatible || first === undefined ? instance : first;
  assignTo(leaving, undefined, { force: true, stopIfFail: true });
}

function interleaves(
  { pacemakerCompatible }: ClusterState,
  dependent: ResourceInstance,
  clone: ResourceInstance,
  colocation: Colocation,
): boolean {
  // Pacemaker interleaves anti-colocations too, so that an instance avoids one partner and moves to the next.
  if (!pacemakerCompatible && colocation.score < 0) return false;
  const top = colocation.dependent;
  if (!top.isCollective || top === dependent || !top.interleave) return false;
  return maxPerNode(top) === maxPerNode(clone);
}

function maxPerNode(collective: ResourceInstance): number {
  return collective.bundle?.replicasPerHost ?? collective.clone?.nodeMax ?? 1;
}

/**
 * Colocation with a bundle: with its containers. A promotion role restricts that to replicas whose inner
 * resource has the role. Mandatory: only nodes with such a container; optional: the score for each.
 */
function applyWithBundle(
  state: ClusterState,
  dependent: ResourceInstance,
  bundle: ResourceInstance,
  colocation: Colocation,
): void {
  // In a loop of colocations the bundle may be still without nodes; then it says nothing.
  if (!bundle.assigned) return;
  if (colocation.dependent.isCollective) {
    applyWithPartner(state, dependent, bundle, colocation);
    return;
  }
  const nodes: { node: NodeInstance; score: number }[] = [];
  for (const replica of bundle.bundle?.replicas ?? []) {
    const { container, child } = replica;
    if (container === undefined) continue;
    if (colocation.score < INFINITY_SCORE) {
      applyColocation(state, dependent, container, colocation);
      continue;
    }
    const node = container.assignedTo;
    if (node === undefined || container.blocked) continue;
    if (colocation.primaryRole >= Role.promoted && child?.nextRole !== colocation.primaryRole) continue;
    nodes.push({ node, score: container.allowed.score(node.index) });
  }
  if (colocation.score >= INFINITY_SCORE) intersectNodes(state, dependent, colocation, nodes, false);
}

/**
 * An instance of a clone or bundle goes with the container that is, or would be, on its node. Where it must and
 * there is none it cannot run, even if that shows only when roles are chosen.
 */
function applyWithPartner(
  state: ClusterState,
  dependent: ResourceInstance,
  bundle: ResourceInstance,
  colocation: Colocation,
): void {
  const own = locationOf(dependent);
  if (own?.bundleNode && hostOf(own) === undefined && !colocation.dependent.isBundle) {
    // Another clone's instance inside a container that is going to be nowhere: it waits for that, and is not promoted.
    dependent.priority = -INFINITY_SCORE;
    return;
  }
  const container = partnerOf(state, dependent, bundle);
  if (container !== undefined) applyColocation(state, dependent, container, colocation);
  else if (colocation.score >= INFINITY_SCORE) {
    takeAway(state, dependent);
  }
}

function partnerOf(
  state: ClusterState,
  dependent: ResourceInstance,
  bundle: ResourceInstance,
): ResourceInstance | undefined {
  const own = locationOf(dependent);
  if (own?.bundleNode !== true) return compatibleInstance(state, dependent, bundle, Role.unknown, false);
  const host = hostOf(own);
  return host === undefined ? undefined : instanceOn(bundle, host, Role.unknown, false);
}
