import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeTable } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { colocationsWith, hasInfluence } from './colocation-lists.ts';
import { mergeScores } from './colocation-scores.ts';
import { homeOf } from './instance-placement.ts';
import { banInsufficientCapacity } from './utilization.ts';

/**
 * Moves those eligible instances to the front beside which the dependents of the promoted role can run. Pacemaker only
 * lowers the score of the others to 1, so the mere preference of one dependent can keep another down. It also ignores
 * the capacity that they need. The instances must be sorted for promotion.
 */
export function preferNodesOfDependents(state: ClusterState, clone: ResourceInstance): void {
  // Such a score belongs to an unmanaged primary, or to a node that the operator has chosen.
  if (clone.children.some(({ sortIndex }) => sortIndex >= INFINITY_SCORE)) return;
  let suitable = clone.children.filter((each) => each.managed && each.sortIndex >= 0 && each.priority >= 0);
  const eligibleCount = suitable.length;
  for (const colocation of colocationsWith(clone)) {
    const { primaryRole, score, dependent } = colocation;
    if (primaryRole !== Role.promoted || score < INFINITY_SCORE || !hasInfluence(colocation)) continue;
    if (
      dependent.top(true).isCollective ||
      dependent.primitives().some(({ nextRole }) => nextRole === Role.stopped)
    )
      continue;
    const scores = scoresOfDependent(state, clone, colocation);
    const left = suitable.filter((each) => {
      const node = homeOf(each);
      return node !== undefined && scores.score(node.index) > -INFINITY_SCORE;
    });
    if (left.length > 0) suitable = left;
  }
  if (suitable.length < eligibleCount)
    clone.children = [...suitable, ...clone.children.filter((each) => !suitable.includes(each))];
}

/** Returns the scores of a dependent, with those of its own dependents. They are -INFINITY where it cannot run. */
function scoresOfDependent(state: ClusterState, clone: ResourceInstance, colocation: Colocation): NodeTable {
  const source = colocation.dependent;
  const table = clone.allowed.draft();
  table.scores.fill(0);
  // The dependent is placed later, so the nodes that are too small for it are only banned for this merge.
  const [first] = source.primitives();
  const saved = first?.assigned === false ? first.allowed.copy() : undefined;
  if (first && saved) banInsufficientCapacity(state, first);
  const merged = mergeScores(state, {
    source,
    target: clone,
    table,
    colocation,
    factor: 1,
    options: { active: true },
  });
  if (saved) first?.allowed.assign(saved);
  return merged ?? table;
}
