import { ConfigurationFacts, EMPTY_CONFIGURATION, type Entity, HoldfastError } from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';

/**
 * Returns an error if the operations (as JSON) enable `unsafe-recovery` in a cluster of two voters without a witness
 * object. Neither voter has quorum alone, so the option would never take effect.
 */
export function unsafeRecoveryError(
  { replica }: NodeContext,
  operations: unknown,
): HoldfastError | undefined {
  const { voters, object } = replica.consensus.members.members;
  if (voters.length !== 2 || object !== undefined || !Array.isArray(operations)) return undefined;
  if (replica.facts.value('unsafe-recovery')) return undefined;
  const entities: Entity[] = operations.flatMap(
    (each: { readonly entity?: Entity } | null) => each?.entity ?? [],
  );
  try {
    const options = entities.flatMap((entity) => (entity.kind === 'options' ? entity.value : []));
    const wanted = new ConfigurationFacts({ ...EMPTY_CONFIGURATION, options }).value('unsafe-recovery');
    return wanted ? new HoldfastError('UNSAFE_RECOVERY_REFUSED') : undefined;
  } catch {
    // Malformed operations are refused later, when the whole change is decoded.
    return undefined;
  }
}
