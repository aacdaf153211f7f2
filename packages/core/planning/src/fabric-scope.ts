import type { ReadOnlyNode } from '@holdfast/cluster-state';
import { ownershipSubject } from '@holdfast/model';

/**
 * Returns the instances of a node that fabric fencing does not stop (rule 18). Only the operator can know that a
 * resource does no harm without the fabric, and says so with `requires=unfencing`. Any other counts as running until
 * its node is confirmed off.
 */
export function notBehindFabric(
  { state, facts }: Pick<ReadOnlyNode['replica'], 'state' | 'facts'>,
  node: string,
): string[] {
  return [...state.ownershipRecords.heldAt(node)].filter((instance) => {
    const { resource } = ownershipSubject(instance);
    const isDevice = facts.primitives.get(resource)?.primitive.class === 'stonith';
    return !isDevice && facts.resolved.meta(resource).get('requires')?.toLowerCase() !== 'unfencing';
  });
}
