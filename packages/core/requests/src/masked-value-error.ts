import { type Configuration, findMaskedValues, HoldfastError } from '@holdfast/model';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { entitiesIn } from './secret-reference-error.ts';

/**
 * Refuses a request that would store the placeholder of a hidden secret, as in a statement that was copied from a
 * terminal. What is stored may stay, so that its resource can still be edited.
 */
export function maskedValueError(
  request: ApiRequest | ReadIndexRequest,
  present: Configuration,
): HoldfastError | undefined {
  // A transient attribute is not configuration, and an agent may put masked output into it.
  if (request.kind === 'attribute' && request.lifetime === 'reboot') return undefined;
  const masked = findMaskedValues(entitiesIn(request));
  if (masked.length === 0) return undefined;
  const stored = new Set(findMaskedValues(present).map((each) => JSON.stringify(each)));
  const added = masked.find((each) => !stored.has(JSON.stringify(each)));
  return added && new HoldfastError('SECRET_MASKED', { id: added.owner, name: added.name });
}
