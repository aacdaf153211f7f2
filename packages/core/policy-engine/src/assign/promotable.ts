import { addScores, INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation, Location } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { adjustScoreEverywhere } from '../steps/locations.ts';
import { isAvailable, isGuestHosted } from '../steps/node-available.ts';
import { promotionScore } from '../steps/promotion-score.ts';
import { setNextRole } from '../steps/set-next-role.ts';
import { applyColocation } from './colocation.ts';
import { colocationsOf, colocationsWith, hasInfluence } from './colocation-lists.ts';
import { mergeScores } from './colocation-scores.ts';
import { preferNodesOfDependents } from './dependents-of-role.ts';
import { instanceComparison } from './instance-order.ts';
import { currentRoleOf, homeOf, nextRoleOf } from './instance-placement.ts';
import { resetCounts } from './instances.ts';
import { compareReadiness } from './sort-nodes.ts';

/*
 * Chooses which instances of a promotable clone are promoted.
 *
 * An instance's promotion priority is its promotion score (a node attribute set by the agent, -1 if unset) plus the
 * scores of locations for the promoted role and of colocations that name a role. The node preferences of resources
 * colocated with the promoted role are then added. Instances are sorted by the result, then by current role, then as
 * for assignment, and finally with unassigned ones first. The first eligible ones are promoted, up to `promoted-max`
 * and `promoted-node-max`. An instance with a negative priority is never promoted.
 */

/** Adds positive promotion scores to the node scores, so that instances go where they can be promoted. */
export function addPromotionScores(state: ClusterState, clone: ResourceInstance): void {
  if (clone.clone === undefined || clone.clone.promotionScoresAdded) return;
  clone.clone.promotionScoresAdded = true;
  for (const instance of clone.children) {
    for (const node of state.nodes) {
      const { allowed } = instance;
      if (!allowed.has(node.index) || !isAvailable(node)) continue;
      const { score } = promotionScore(instance, node);
      if (score > 0) {
        allowed.add(node.index, score, 'promotion score');
      }
      if (score > Math.max(instance.priority, 0)) instance.priority = score;
    }
  }
}

/** Chooses the role of every assigned instance. */
export function chooseRoles(state: ClusterState, clone: ResourceInstance): void {
  resetCounts(state, clone);
  for (const instance of clone.children) {
    // Pacemaker stops the started members of a partly promoted group when it demotes the others.
    if (!state.pacemakerCompatible || currentRoleOf(instance) === Role.started) countAsUnpromoted(instance);
  }
  for (const instance of clone.children) setPriority(state, clone, instance);
  sortByPromotion(state, clone);
  const options = clone.clone;
  if (options === undefined) return;
  options.promotedCount = 0;
  preferPinnedRoles(clone, options.promotedMax);
  for (const instance of clone.children) {
    recordPromotionScore(state, instance);
    const node =
      nodeOfPinnedRole(instance) ??
      (mayPromote(state, clone, instance) ? nodeForPromotion(clone, instance) : undefined);
    if (node === undefined) {
      setRoles(instance, Role.unpromoted, 'unpromoted instance');
      continue;
    }
    const { counts } = clone.allowed;
    counts[node.index] = (counts[node.index] as number) + 1;
    setRoles(instance, Role.promoted, 'promoted instance');
    options.promotedCount++;
  }
}

function nodeOfPinnedRole(instance: ResourceInstance): NodeInstance | undefined {
  return instance.primitives().find(({ pin }) => pin?.holdsRole)?.pin?.node;
}

/** Moves the instances whose role is pinned to the front, and marks those that would have been demoted. */
function preferPinnedRoles(clone: ResourceInstance, promotedMax: number): void {
  const pinned = clone.children.filter(nodeOfPinnedRole);
  if (pinned.length === 0) return;
  for (const instance of pinned)
    if (instance.sortIndex < 0 || clone.children.indexOf(instance) >= promotedMax)
      for (const each of instance.primitives()) each.isKept = true;
  clone.children = [...pinned, ...clone.children.filter((each) => !pinned.includes(each))];
}

function countAsUnpromoted(instance: ResourceInstance): void {
  for (const child of instance.children) countAsUnpromoted(child);
  if (instance.role === Role.started) instance.role = Role.unpromoted;
}

function recordPromotionScore(state: ClusterState, instance: ResourceInstance): void {
  if (!state.recordScores) return;
  const node = homeOf(instance)?.name;
  const { scores, present } = instance.allowed;
  state.scoreTables.push({
    phase: 'promotion',
    resource: instance.id,
    scores,
    present,
    single: { node, score: instance.sortIndex },
  });
}

function mayPromote(state: ClusterState, clone: ResourceInstance, instance: ResourceInstance): boolean {
  if (instance.sortIndex < 0) return false;
  const options = clone.clone;
  if (options === undefined) return false;
  if (options.promotedCount >= options.promotedMax && clone.managed) return false;
  // With `no-quorum-policy=freeze`, no further instance is promoted while quorum is lost.
  return !(instance.role < Role.promoted && !state.quorate && state.options.noQuorumPolicy === 'freeze');
}

function setRoles(instance: ResourceInstance, role: Role, reason: string): void {
  // An instance without a node is stopped, even if its target role is unpromoted.
  const isUnassigned = instance.isPrimitive && instance.assignedTo === undefined;
  // If a group cannot be promoted as a whole, even an unmanaged member that is promoted counts as unpromoted.
  const mayChangeRole = isUnassigned || instance.nextRole !== Role.unpromoted;
  const next = isUnassigned ? Role.stopped : role;
  if (mayChangeRole && instance.nextRole !== Role.stopped && instance.nextRole !== next) {
    setNextRole(instance, next, reason);
  }
  for (const child of instance.children) setRoles(child, role, reason);
}

function nodeForPromotion(clone: ResourceInstance, instance: ResourceInstance): NodeInstance | undefined {
  for (const child of instance.children) {
    if (nodeForPromotion(clone, child) === undefined) return undefined;
  }
  const node = homeOf(instance);
  if (node === undefined) return undefined;
  if (!instance.managed) {
    if (currentRoleOf(instance) !== Role.promoted) return undefined;
  } else if (instance.priority < 0) {
    return undefined;
  } else if (!isAvailable(node) || !isGuestHosted(node)) {
    return undefined;
  }
  const { allowed } = clone;
  if (!allowed.has(node.index)) return undefined;
  const full = (allowed.counts[node.index] as number) >= (clone.clone?.promotedNodeMax ?? 1);
  return full && instance.managed ? undefined : node;
}

function setPriority(state: ClusterState, clone: ResourceInstance, instance: ResourceInstance): void {
  const chosen = homeOf(instance);
  if (chosen !== undefined) computePromotionPriority(state, clone, instance, chosen);
  // Check the node again, because an interleaved colocation may have just unassigned the instance.
  if (homeOf(instance) !== undefined) return;
  instance.priority = -INFINITY_SCORE;
  instance.sortIndex = -INFINITY_SCORE;
}

function computePromotionPriority(
  state: ClusterState,
  clone: ResourceInstance,
  instance: ResourceInstance,
  chosen: NodeInstance,
): void {
  const next = nextRoleOf(instance);
  if (next === Role.started || next === Role.unknown) {
    const { score, isDefault } = promotionScore(instance, chosen);
    instance.priority = isDefault ? -1 : score;
  } else if (next === Role.unpromoted || next === Role.stopped) {
    instance.priority = -INFINITY_SCORE;
  }
  addPromotedLocations(instance, instance.locations, chosen);
  if (instance.locations !== clone.locations) addPromotedLocations(instance, clone.locations, chosen);
  for (const colocation of colocationsOf(instance)) {
    applyColocation(state, instance, colocation.primary, colocation);
  }
  instance.sortIndex = next === Role.promoted ? INFINITY_SCORE : instance.priority;
}

function addPromotedLocations(
  instance: ResourceInstance,
  locations: readonly Location[],
  chosen: NodeInstance,
): void {
  for (const location of locations) {
    if (location.role !== Role.promoted) continue;
    const entry = location.nodes.find(({ index }) => index === chosen.index);
    if (entry !== undefined) instance.priority = addScores(instance.priority, entry.score);
  }
}

function sortByPromotion(state: ClusterState, clone: ResourceInstance): void {
  clone.merging = true;
  if (clone.clone !== undefined) clone.clone.choosingRoles = true;
  for (const instance of clone.children) {
    const chosen = homeOf(instance);
    if (instance.sortIndex < 0 || chosen === undefined || !clone.allowed.has(chosen.index)) continue;
    clone.allowed.add(chosen.index, instance.sortIndex);
  }
  for (const colocation of colocationsWith(clone)) mergeAsPrimary(state, clone, colocation);
  requirePromotionTickets(state, clone);
  for (const instance of clone.children) {
    const chosen = homeOf(instance);
    if (!instance.managed && nextRoleOf(instance) === Role.promoted) instance.sortIndex = INFINITY_SCORE;
    else if (chosen !== undefined && instance.sortIndex >= 0 && clone.allowed.has(chosen.index)) {
      instance.sortIndex = clone.allowed.score(chosen.index);
    }
  }
  const compare = instanceComparison(state);
  const placed = (instance: ResourceInstance): number => (homeOf(instance) === undefined ? 0 : 1);
  clone.children.sort(
    (a, b) =>
      b.sortIndex - a.sortIndex ||
      currentRoleOf(b) - currentRoleOf(a) ||
      compareReadiness(clone, homeOf(a), homeOf(b)) ||
      compare(a, b) ||
      placed(a) - placed(b),
  );
  if (state.avoidsNeedlessStops) preferNodesOfDependents(state, clone);
  clone.merging = false;
}

function mergeAsPrimary(state: ClusterState, clone: ResourceInstance, colocation: Colocation): void {
  if (colocation.primaryRole !== Role.promoted || !hasInfluence(colocation)) return;
  const table = mergeScores(state, {
    source: colocation.dependent,
    target: clone,
    table: clone.allowed,
    colocation,
    factor: colocation.score / INFINITY_SCORE,
    options: { active: true, nonNegative: true },
  });
  if (table !== undefined && table !== clone.allowed) clone.allowed.takeScores(table);
}

/** Prevents promotion while a ticket that the promoted role requires is revoked or in standby. */
function requirePromotionTickets(state: ClusterState, clone: ResourceInstance): void {
  for (const dependency of clone.tickets) {
    if (dependency.role !== Role.promoted) continue;
    if (!dependency.ticket.granted || dependency.ticket.standby) {
      adjustScoreEverywhere(state, clone, -INFINITY_SCORE, dependency.id);
    }
  }
}
