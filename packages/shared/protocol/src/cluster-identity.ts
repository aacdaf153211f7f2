/**
 * Separates UUID and epoch. A cluster's identity (rule 1) is its UUID, or `UUID+EPOCH` after a forced recovery (rule
 * 10). Identities are always compared whole, so an old epoch is rejected like a different cluster.
 */
const SEPARATOR = '+';

/** Returns the number of forced recoveries that the cluster has had. */
export function epochOf(identity: string): number {
  const epoch = Number(identity.split(SEPARATOR)[1] ?? '0');
  return Number.isSafeInteger(epoch) && epoch > 0 ? epoch : 0;
}

/** Returns the identity that the cluster will have after its next forced recovery. */
export function raiseEpoch(identity: string): string {
  return `${uuidOf(identity)}${SEPARATOR}${epochOf(identity) + 1}`;
}

/** Returns whether `theirs` is the same cluster as `ours`, but from before a forced recovery. */
export function isBarredBy(theirs: string, ours: string): boolean {
  return uuidOf(theirs) === uuidOf(ours) && epochOf(theirs) < epochOf(ours);
}

function uuidOf(identity: string): string {
  return identity.split(SEPARATOR)[0] ?? identity;
}
