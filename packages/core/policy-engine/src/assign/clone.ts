import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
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
  const [deciding, placing] = splitByEffectOnRoles(state, clone);
  for (const colocation of deciding) addDependentScores(state, colocation, clone);
  const scoresForRoles = placing.length > 0 ? clone.allowed.copy() : undefined;
  for (const colocation of placing) addDependentScores(state, colocation, clone);
  recordScores(state, clone, 'pcmk__clone_assign');
  clone.children = mergeSort(clone.children, instanceComparison(state));
  assignInstances(state, assign, clone, clone.children, {
    maxTotal: clone.clone?.max ?? 0,
    maxPerNode: clone.clone?.nodeMax ?? 1,
  });
  if (scoresForRoles) clone.allowed.takeScores(scoresForRoles);
  if (clone.promotable) chooseRoles(state, clone);
  clone.assigning = false;
  clone.assigned = true;
  return undefined;
}

/**
 * Returns the colocations whose dependents influence the choice of roles, and those that only place the instances.
 * Another clone that needs an instance of any role gains nothing from a switchover, and neither do its dependents.
 * Pacemaker lets their stickiness cause one.
 */
function splitByEffectOnRoles(
  { avoidsNeedlessStops }: ClusterState,
  clone: ResourceInstance,
): [deciding: readonly Colocation[], placing: readonly Colocation[]] {
  const all = colocationsWith(clone);
  if (!avoidsNeedlessStops || !clone.promotable) return [all, []];
  const onlyPlaces = ({ dependent, dependentRole, primaryRole }: Colocation) =>
    dependent.isCollective && dependentRole === Role.unknown && primaryRole === Role.unknown;
  return [all.filter((each) => !onlyPlaces(each)), all.filter(onlyPlaces)];
}
