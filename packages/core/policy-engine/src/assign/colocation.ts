import { addScores, INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { anyAvailable } from '../steps/node-available.ts';
import { colocationKeyFor, hostOf, intersectNodes, sameColocationKey } from './colocation-nodes.ts';
import { compatibleInstance, instanceOn } from './compatible-instance.ts';
import { homeOf, isBlocked, locationOf } from './instance-placement.ts';
import { assignTo } from './node-assignment.ts';
import { placeWithPromoted, promoteWithPromoted } from './promoted-colocation.ts';

/*
 * Applies a colocation to its dependent after the primary has been assigned.
 *
 * Placement: the score is added on nodes that match the primary's node (the same node, or the same value of
 * `node-attribute`). With +INFINITY, all other nodes are banned instead. If the primary has no node, the score is
 * subtracted on every node. An optional colocation that would leave no node is ignored, as is one for a role that the
 * dependent will not have.
 *
 * Roles: if the dependent is already assigned and the colocation names a promotion role, the score is added to the
 * dependent's promotion priority instead (subtracted for the unpromoted role). With +INFINITY and no matching node, the
 * dependent cannot be promoted.
 *
 * Groups: a primary group is represented by its last member (mandatory) or first member (optional). Of a dependent
 * group only the first member is affected, and the others follow it. If a primary group has `collocated=false`, an
 * optional colocation applies to each member and a mandatory one is ignored.
 */

function colocationEffect(
  dependent: ResourceInstance,
  primary: ResourceInstance,
  colocation: Colocation,
): 'none' | 'role' | 'location' {
  if (!primary.assigned) return 'none';
  const { dependentRole, primaryRole } = colocation;
  if (decidesRole(dependent, colocation)) return 'role';
  if (dependent.assigned) return 'none';
  if (lacksRole(dependent, dependentRole) || lacksRole(primary, primaryRole)) return 'none';
  return 'location';
}

/** Returns whether a resource will not have the given role. Non-promotable ones can only be `Started`. */
function lacksRole(resource: ResourceInstance, role: Role): boolean {
  return role !== Role.unknown && role !== roleHolder(resource).nextRole;
}

/** Returns whether a colocation affects the promotion of an assigned instance instead of its node. */
function decidesRole(dependent: ResourceInstance, colocation: Colocation): boolean {
  const acting = roleHolder(dependent);
  return colocation.dependentRole >= Role.unpromoted && acting.parent?.promotable === true && acting.assigned;
}

/** Returns the resource whose role counts: for a bundle's container, the bundled resource. */
function roleHolder(resource: ResourceInstance): ResourceInstance {
  const { replica } = resource;
  return replica?.container === resource ? (replica.child ?? resource) : resource;
}

/** Applies a colocation to a dependent primitive or group. The primary may be of any kind. */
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
  // A group that may span several nodes cannot be colocated as a whole, so its primaries do not decide its role.
  if (!dependent.hasSingleNode && (colocation.score >= INFINITY_SCORE || primary.isCollective)) return;
  switch (primary.kind) {
    case 'primitive':
      applyWithPrimitive(state, dependent, primary, colocation);
      return;
    case 'group': {
      if (!primary.assigned) return;
      for (const member of representativeMembers(primary, colocation))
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

function representativeMembers(group: ResourceInstance, { score }: Colocation): readonly ResourceInstance[] {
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
  // An anti-colocation with a primary that has no node restricts nothing.
  if (at === undefined && score < 0) return;
  const primaryKey = at === undefined ? undefined : colocationKeyFor(at, colocation, primary);
  const work = dependent.allowed.copy();
  for (const node of state.nodes) {
    if (!work.has(node.index)) continue;
    if (at === undefined) work.add(node.index, -score, colocation.id);
    else if (sameColocationKey(colocationKeyFor(node, colocation, dependent), primaryKey)) {
      // A mandatory colocation bans the other nodes but adds no score to this one.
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
  // The role is checked only if the primary has a node. A primary without one matches any node that lacks the
  // colocation attribute.
  if (at !== undefined && lacksRole(primary, primaryRole)) return;
  const primaryKey = at === undefined ? undefined : colocationKeyFor(at, colocation, primary);
  const together = sameColocationKey(primaryKey, colocationKeyFor(own, colocation, dependent));
  if (!together) {
    if (score >= INFINITY_SCORE && dependentRole === Role.promoted) dependent.priority = -INFINITY_SCORE;
    return;
  }
  const added = dependentRole === Role.unpromoted ? -score : score;
  dependent.priority = addScores(dependent.priority, added);
  // The first member represents the group, and the member's priority becomes that of its actions.
  const first = dependent.children[0];
  if (first !== undefined) first.priority = addScores(first.priority, added);
}

/*
 * Applies a colocation whose primary is a clone.
 *
 * - For a role of a promotable clone, see `promoted-colocation.ts`.
 * - Between interleaved clones, each instance is colocated with the instance that would be on its node.
 *   If the colocation is mandatory and there is none, the instance cannot run.
 * - Otherwise a mandatory colocation allows only nodes where the clone will have an instance, and an
 *   optional one adds its score for each instance.
 */
function applyWithClone(
  state: ClusterState,
  dependent: ResourceInstance,
  clone: ResourceInstance,
  colocation: Colocation,
): void {
  // In a colocation loop the clone may still be unassigned. The colocation then has no effect.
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
      unassignInstance(state, dependent);
    }
    return;
  }
  if (colocation.score >= INFINITY_SCORE) {
    const nodes: { node: NodeInstance; score: number }[] = [];
    for (const instance of clone.children) {
      // A group instance whose members are on different nodes has no single node, so it is skipped.
      const node = homeOf(instance);
      if (node !== undefined && !isBlocked(instance) && !lacksMember(instance))
        nodes.unshift({ node, score: instance.allowed.score(node.index) });
    }
    intersectNodes(state, dependent, colocation, nodes, false);
    return;
  }
  for (const instance of clone.children) applyColocation(state, dependent, instance, colocation);
}

/** Returns whether an obstacle keeps a member of a cloned group down, while the earlier ones run. */
function lacksMember({ children }: ResourceInstance): boolean {
  return children.some(({ startHold, assignedTo }) => startHold !== undefined && assignedTo === undefined);
}

/** Unassigns an instance that lacks the partner that a mandatory colocation requires on its node. */
function unassignInstance({ pacemakerCompatible }: ClusterState, instance: ResourceInstance): void {
  const [first] = instance.children;
  // Pacemaker unassigns only the first member of a group, so unordered members keep running.
  const leaving = !pacemakerCompatible || first === undefined ? instance : first;
  assignTo(leaving, undefined, { force: true, stopIfFail: true });
}

function interleaves(
  { pacemakerCompatible }: ClusterState,
  dependent: ResourceInstance,
  clone: ResourceInstance,
  colocation: Colocation,
): boolean {
  // Pacemaker interleaves anti-colocations too, so an instance avoids one partner only to move to the next.
  if (!pacemakerCompatible && colocation.score < 0) return false;
  const top = colocation.dependent;
  if (!top.isCollective || top === dependent || !top.interleave) return false;
  return maxPerNode(top) === maxPerNode(clone);
}

function maxPerNode(collective: ResourceInstance): number {
  return collective.bundle?.replicasPerHost ?? collective.clone?.nodeMax ?? 1;
}

/**
 * Applies a colocation whose primary is a bundle to the bundle's containers. A mandatory colocation allows only nodes
 * with a container, and with a promotion role only those whose bundled resource has that role. An optional colocation
 * adds its score for each container.
 */
function applyWithBundle(
  state: ClusterState,
  dependent: ResourceInstance,
  bundle: ResourceInstance,
  colocation: Colocation,
): void {
  // In a colocation loop the bundle may still be unassigned. The colocation then has no effect.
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
 * Colocates an instance of a clone or bundle with the container that is, or would be, on its node. If the colocation is
 * mandatory and there is no such container, the instance is unassigned, even as late as the choice of roles.
 */
function applyWithPartner(
  state: ClusterState,
  dependent: ResourceInstance,
  bundle: ResourceInstance,
  colocation: Colocation,
): void {
  const own = locationOf(dependent);
  if (own?.bundleNode && hostOf(own) === undefined && !colocation.dependent.isBundle) {
    // The instance is in a replica whose container has no node. Its start stays blocked and it is not promoted.
    dependent.priority = -INFINITY_SCORE;
    return;
  }
  const container = partnerOf(state, dependent, bundle);
  if (container !== undefined) applyColocation(state, dependent, container, colocation);
  else if (colocation.score >= INFINITY_SCORE) {
    unassignInstance(state, dependent);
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
