import { HoldfastError, LIMITS } from '@holdfast/model';
import type { ClusterState } from '../../state/cluster-state.ts';

/**
 * Counts the resources or pairs that a constraint is about to expand to. Sets, tags and patterns can expand enormously:
 * ordering two sets of 10,000 resources each would exhaust memory. Such a configuration is rejected as a whole, because
 * dropping one constraint could let resources run where or when they must not.
 * @throws HoldfastError CONSTRAINTS_TOO_MANY
 */
export function countPairs(state: ClusterState, constraintId: string, pairs: number): void {
  state.constrainedPairs += pairs;
  if (state.constrainedPairs > LIMITS.constrainedPairs)
    throw new HoldfastError('CONSTRAINTS_TOO_MANY', {
      constraint: constraintId,
      limit: String(LIMITS.constrainedPairs),
    });
}
