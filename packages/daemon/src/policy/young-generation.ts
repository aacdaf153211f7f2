/** The product of nodes and resources from which a cluster counts as large. */
const LARGE = 5000;

/**
 * Returns the young generation size of the policy thread's heap, in MB. A computation for a large cluster allocates
 * about 50 MB, most of which survives to its end, so with less space the garbage collector copies it repeatedly.
 */
export function youngGenerationMb(resources: number, members: number): number {
  return resources * members < LARGE ? 16 : 192;
}
