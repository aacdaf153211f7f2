import { type Entity, findProposalErrors, HoldfastError } from '@holdfast/model';

/**
 * Validates the operations of a change (as JSON) against rules that older versions do not have. This runs before the
 * change is proposed, not when it is applied, because all nodes must apply an entry identically.
 */
export function proposalError(operations: unknown): HoldfastError | undefined {
  if (!Array.isArray(operations)) return undefined;
  const entities = operations.flatMap((each: { readonly entity?: Entity } | null) => each?.entity ?? []);
  try {
    const [first] = findProposalErrors(entities);
    return first && new HoldfastError('CONFIG_INVALID', { problem: first.problem, id: first.id });
  } catch {
    // Malformed operations are refused later, when the whole change is decoded.
    return undefined;
  }
}
