import type { ReadOnlyNode } from '@holdfast/cluster-state';
import { ownershipSubject } from '@holdfast/model';
import { configuresUnfencing } from '@holdfast/policy-engine';

/**
 * Returns the instances of a node that fabric fencing does not stop (rule 18). It stops those with
 * `requires=unfencing`, which is the default if a configured device provides unfencing. A virtual IP, or anything else
 * that works without the fabric, has `requires=fencing` and counts as running until its node is confirmed off.
 */
export function notBehindFabric(
  { state, facts }: Pick<ReadOnlyNode['replica'], 'state' | 'facts'>,
  node: string,
): string[] {
  const byDefault = configuresUnfencing(state.configuration.configuration);
  return [...state.ownershipRecords.heldAt(node)].filter((instance) => {
    const requires = facts.resolved.meta(ownershipSubject(instance).resource).get('requires')?.toLowerCase();
    return requires === undefined ? !byDefault : requires !== 'unfencing';
  });
}
