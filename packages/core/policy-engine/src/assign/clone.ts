import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { mergeSort } from '../steps/merge-sort.ts';
import { colocationsOf, colocationsWith } from './colocation-lists.ts';
import { addDependentScores } from './colocation-scores.ts';
import { instanceComparison } from './instance-order.ts';
import { assignInstances } from './instances.ts';
import { type Assign, recordScores } from './node-assignment.ts';
import { addPromotionScores, chooseRoles } from './promotable.ts';

/** Assigns a clone's colocation primaries, then its instances, then their roles if it is promotable. */
export function assignClone(
  state: ClusterState,
  assign: Assign,
  clone: ResourceInstance,
  stopIfFail: boolean,
): undefined {
  if (clone.assigned || clone.assigning) return undefined;
  clone.assigning = true;
  if (clone.promotable) addPromotionScores(state, clone);
  for (const colocation of colocationsOf(clone)) assign(state, colocation.primary, undefined, stopIfFail);
  for (const colocation of colocationsWith(clone)) addDependentScores(state, colocation, clone);
  recordScores(state, clone, 'pcmk__clone_assign');
  clone.children = mergeSort(clone.children, instanceComparison(state));
  assignInstances(state, assign, clone, clone.children, {
    maxTotal: clone.clone?.max ?? 0,
    maxPerNode: clone.clone?.nodeMax ?? 1,
  });
  if (clone.promotable) chooseRoles(state, clone);
  clone.assigning = false;
  clone.assigned = true;
  return undefined;
}
