import { isBlockedFrom } from '../review/outcome.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/** Returns, by the id of the primitive, why an instance is left as it is although it should move, stop or restart. */
export function keptInPlace({ allResources }: ClusterState): Record<string, string> {
  return Object.fromEntries(
    allResources.flatMap((each) => {
      const isUnrecoverable = each.neededBy !== undefined && each.managed && isBlockedFrom(each, 'stop');
      const reason = each.isKept ? each.pin?.reason : isUnrecoverable ? each.neededBy : undefined;
      return reason === undefined ? [] : [[each.configured.id, reason]];
    }),
  );
}
