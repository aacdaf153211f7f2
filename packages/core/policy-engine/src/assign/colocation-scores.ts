import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { NodeTable } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { anyAvailable, isAvailable } from '../steps/node-available.ts';
import { colocationsOf, colocationsWith, hasInfluence } from './colocation-lists.ts';
import { colocationKeyFor } from './colocation-nodes.ts';
import { isDrawnInVain } from './provider-room.ts';
import { hasRoomFor, protectsProviders } from './utilization.ts';

/*
 * Adds the node preferences of dependents to the scores of their colocation primary.
 *
 * Each dependent's score for a node is multiplied by (colocation score / INFINITY), rounded away from zero, and added.
 * The dependent's own dependents follow, scaled by the product of the factors, and so on through chains, groups and
 * clones. A loop stops at the resource that is already being merged. A contribution that leaves no usable node is
 * dropped.
 */

/** Placeholder for a positive score that would have become negative in a `nonNegative` merge. */
const UNUSABLE = -100 * INFINITY_SCORE;

/**
 * Limits on the length of a colocation chain and on the merges for one resource. No real configuration comes close.
 * Without them, long chains take quadratic time and overflow the stack, and meshes of colocations with many paths take
 * practically forever.
 */
const MAX_CHAIN = 200;
const MAX_MERGES = 2000;
/**
 * Limit on the colocations followed for all resources together. Without it, each of thousands of colocations between a
 * few resources would lead to thousands more. Scores of direct dependents are merged regardless.
 */
const MAX_FOLLOWED = 10_000_000;

export interface MergeOptions {
  /** Whether to follow the source's primaries instead of its dependents. */
  readonly own?: boolean;
  /** Whether to keep scores from becoming negative. */
  readonly nonNegative?: boolean;
  /** Whether to discard the merge if it leaves no available node. */
  readonly active?: boolean;
  /** Whether to leave out the finite scores. */
  readonly bansOnly?: boolean;
}

/**
 * Adds the preferences of the mandatory dependents to a primitive's scores. In Pacemaker, a preference that makes a
 * score negative rules the node out, even if a later dependent can run nowhere else. The bans then go first.
 */
export function addMandatoryScores(
  state: ClusterState,
  colocations: readonly Colocation[],
  target: ResourceInstance,
): void {
  const { allowed } = target;
  const before = state.avoidsNeedlessStops && colocations.length > 0 ? allowed.copy() : undefined;
  for (const colocation of colocations) addDependentScores(state, colocation, target);
  const isOutweighed = ({ index }: NodeInstance) =>
    before?.has(index) &&
    before.score(index) >= 0 &&
    allowed.score(index) < 0 &&
    allowed.score(index) > -INFINITY_SCORE;
  if (before === undefined || !state.nodes.some(isOutweighed)) return;
  allowed.assign(before);
  for (const colocation of colocations) addDependentScores(state, colocation, target, { bansOnly: true });
  for (const colocation of colocations) addDependentScores(state, colocation, target);
}

/** Adds the preferences of a colocation's dependent to a resource's scores. */
export function addDependentScores(
  state: ClusterState,
  colocation: Colocation,
  target: ResourceInstance,
  { bansOnly = false }: Pick<MergeOptions, 'bansOnly'> = {},
): void {
  if (!hasInfluence(colocation)) return;
  // One dependent that avoids a node must not ban the whole clone from it.
  const options = { active: true, nonNegative: target.isClone, bansOnly };
  const merged = mergeScores(state, {
    source: colocation.dependent,
    target,
    table: target.allowed,
    colocation,
    factor: colocation.score / INFINITY_SCORE,
    options,
  });
  if (merged === undefined || merged === target.allowed) return;
  if (colocation.score > 0 && protectsProviders(state) && isDrawnInVain(state, target, merged)) return;
  target.allowed.adopt(merged, colocation.id);
}

interface Merge {
  readonly source: ResourceInstance;
  readonly target: ResourceInstance;
  /** Scores merged so far, or undefined to start from the source's own scores. */
  readonly table: NodeTable | undefined;
  readonly colocation: Colocation | undefined;
  readonly factor: number;
  readonly options: MergeOptions;
}

/** Returns the table with the source's scores merged in, or the same table if nothing was added. */
export function mergeScores(state: ClusterState, merge: Merge): NodeTable | undefined {
  const { source } = merge;
  if (source.isGroup) return mergeGroup(state, merge);
  if (source.merging) return merge.table;
  if (state.mergeDepth === 0) state.merges = 0;
  if (state.mergeDepth >= MAX_CHAIN || (state.mergeDepth > 0 && isExhausted(state))) return merge.table;
  source.merging = true;
  state.mergeDepth++;
  state.merges++;
  const result = mergeOne(state, merge);
  state.mergeDepth--;
  source.merging = false;
  return result;
}

function isExhausted(state: ClusterState): boolean {
  return state.merges >= MAX_MERGES || state.colocationsFollowed >= MAX_FOLLOWED;
}

function countFollowed(state: ClusterState, colocations: readonly Colocation[]): void {
  const before = state.colocationsFollowed;
  state.colocationsFollowed += colocations.length;
  if (before < MAX_FOLLOWED && state.colocationsFollowed >= MAX_FOLLOWED) {
    state.warnings.push('Too many colocations depend on each other: some indirect colocations are ignored');
  }
}

/** Merges a group's scores through its first member, with which the other members are colocated. */
function mergeGroup(state: ClusterState, merge: Merge): NodeTable | undefined {
  const { source } = merge;
  // To reach the primaries of all members, start from the last member, which is colocated with those before it.
  const first = merge.options.own && merge.table === undefined ? source.children.at(-1) : source.children[0];
  if (source.merging || first === undefined) return merge.table;
  source.merging = true;
  const table = mergeScores(state, { ...merge, source: first, ...(merge.table ? {} : { target: first }) });
  source.merging = false;
  return table;
}

function mergeOne(state: ClusterState, merge: Merge): NodeTable | undefined {
  const { source, table, options } = merge;
  let work: NodeTable;
  let target = merge.target;
  if (table === undefined) {
    work = source.allowed.draft();
    target = source;
  } else {
    work = table.draft();
    addMatching(state, { ...merge, target }, work);
  }
  // Once no node is available, scores from further along the chain cannot make one available again.
  if (anyAvailable(state, work)) {
    const next = isExhausted(state) ? [] : options.own ? colocationsOf(source) : colocationsWith(source);
    countFollowed(state, next);
    for (const colocation of next) {
      if (isExhausted(state)) break;
      work = mergeNext(state, { ...merge, target, table: work }, colocation) ?? work;
    }
  } else if (options.active) {
    return table;
  }
  if (options.nonNegative) {
    for (let i = 0; i < work.size; i++)
      if (work.present[i] === 1 && work.scores[i] === UNUSABLE) work.scores[i] = 1;
  }
  return work;
}

function mergeNext(state: ClusterState, merge: Merge, colocation: Colocation): NodeTable | undefined {
  const { options } = merge;
  if (!options.own && !hasInfluence(colocation)) return merge.table;
  const other = options.own ? colocation.primary : colocation.dependent;
  const factor = (merge.factor * colocation.score) / INFINITY_SCORE;
  // Preferences from further along the chain must never rule out all nodes.
  return mergeScores(state, {
    ...merge,
    source: other,
    colocation,
    factor,
    options: { ...options, active: true },
  });
}

function addMatching(state: ClusterState, merge: Merge, work: NodeTable): void {
  const { source, target, colocation, factor, options } = merge;
  const best = bestScoreLookup(state, source, target, colocation);
  const needsRoom = drawsThroughRival(state, merge);
  for (const node of state.nodes) {
    const { index } = node;
    if (!work.has(index) || (needsRoom && !hasRoomFor(state, node, [target, source]))) continue;
    const score = best(node);
    if (factor < 0 && score < 0 && !mayCountDoubleNegative(state, colocation, score)) continue;
    const before = work.score(index);
    if (before === UNUSABLE) continue;
    const delta = scaled(factor, score);
    if (options.bansOnly && delta > -INFINITY_SCORE) continue;
    const after = saturate(before, delta);
    if (options.nonNegative && after < 0) {
      if (before > 0) work.scores[index] = UNUSABLE;
      if (before >= 0) continue;
    }
    work.scores[index] = after;
  }
}

/**
 * Returns whether the source draws the target only because both avoid a third resource. On a node without room for
 * both, the target would merely displace the source.
 */
function drawsThroughRival(state: ClusterState, { source, target, colocation, factor }: Merge): boolean {
  if (factor <= 0 || colocation === undefined || colocation.score > 0) return false;
  return protectsProviders(state) && !source.top(true).isCollective && !target.top(true).isCollective;
}

/** Returns the product rounded half away from zero. The result is 0 only if an operand is 0. */
function scaled(factor: number, score: number): number {
  const product = factor * score;
  const rounded = Math.trunc(product < 0 ? product - 0.5 : product + 0.5);
  if (rounded !== 0 || score === 0) return rounded;
  return factor > 0 ? 1 : factor < 0 ? -1 : 0;
}

function saturate(a: number, b: number): number {
  if (a <= -INFINITY_SCORE || b <= -INFINITY_SCORE) return -INFINITY_SCORE;
  if (a >= INFINITY_SCORE || b >= INFINITY_SCORE) return INFINITY_SCORE;
  return Math.max(-INFINITY_SCORE, Math.min(INFINITY_SCORE, a + b));
}

/**
 * Returns whether an anti-colocated dependent's negative score for a node may attract the primary to that node. It may
 * only if the dependent is allowed on exactly one node and the primary's stickiness does not outweigh the score.
 */
function mayCountDoubleNegative(
  state: ClusterState,
  colocation: Colocation | undefined,
  score: number,
): boolean {
  if (colocation === undefined) return false;
  if (colocation.primary.stickiness >= -score || !hasInfluence(colocation)) return false;
  return allowedOnOne(state, colocation.dependent);
}

function allowedOnOne(state: ClusterState, resource: ResourceInstance): boolean {
  let count = 0;
  for (const node of state.nodes) {
    if (resource.allowed.has(node.index) && resource.allowed.score(node.index) >= 0) count++;
  }
  return count === 1;
}

/**
 * Returns the scores that a dependent contributes. A collocated group's locations are normally applied only to its
 * first member. If a later member is the dependent of a configured colocation, the locations are added here too, so
 * that the primary goes where the group may run.
 */
function dependentScores(source: ResourceInstance, colocation: Colocation | undefined): NodeTable {
  const { parent, allowed } = source;
  const isLater = parent?.isCollocated && parent.children[0] !== source;
  if (!isLater || colocation === undefined || colocation.internal || colocation.dependent !== source)
    return allowed;
  const table = allowed.copy();
  for (const { nodes, role } of parent.locations) {
    if (role > Role.unknown && role !== parent.nextRole) continue;
    for (const { index, score } of nodes) if (table.has(index)) table.add(index, score);
  }
  return table;
}

/** Returns a lookup of the source's best score among the available nodes that match a given node. */
function bestScoreLookup(
  state: ClusterState,
  source: ResourceInstance,
  target: ResourceInstance,
  colocation: Colocation | undefined,
): (node: NodeInstance) => number {
  const allowed = dependentScores(source, colocation);
  if (colocation === undefined || (colocation.nodeAttribute === undefined && !state.haveRemoteNodes)) {
    // Without a colocation attribute or remote nodes, each node matches only itself.
    return (node) =>
      allowed.has(node.index) && isAvailable(node) ? allowed.score(node.index) : -INFINITY_SCORE;
  }
  const best = bestScoreByKey(state, source, allowed, colocation);
  return (node) => best.get(colocationKeyFor(node, colocation, target)) ?? -INFINITY_SCORE;
}

function bestScoreByKey(
  state: ClusterState,
  source: ResourceInstance,
  allowed: NodeTable,
  colocation: Colocation,
): ReadonlyMap<string | undefined, number> {
  const best = new Map<string | undefined, number>();
  for (const node of state.nodes) {
    if (!allowed.has(node.index) || !isAvailable(node)) continue;
    const key = colocationKeyFor(node, colocation, source);
    const score = allowed.score(node.index);
    const known = best.get(key);
    if (known === undefined || score > known) best.set(key, score);
  }
  return best;
}
