import { EMPTY_CONFIGURATION, type Entity, HoldfastError } from '@holdfast/model';
import type { NodeContext } from '../node-context.ts';
import { ConfigurationFacts } from '../replicated/configuration-facts.ts';

/**
 * Why a change (some operations as JSON) may not switch on `unsafe-recovery`: of two voters neither decides anything
 * without the other one, so it would promise what does not happen. A witness object changes that.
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
    // Operations that cannot be read are refused later, where the whole change is read.
    return undefined;
  }
}
