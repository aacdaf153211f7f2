import {
  DELETION_PROTECTION,
  deletionsBy,
  describeHarm,
  HoldfastError,
  type Whereabouts,
} from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { decodedOperations } from './staged-requests.ts';

/**
 * Refuses a change that deletes what `deletion-protection` protects, unless it carries the consent. Every change from
 * outside passes here. The option as it is before the change decides.
 */
export function protectedDeletionError(
  { replica }: NodeContext,
  request: ApiRequest | ReadIndexRequest,
  resources: () => readonly Whereabouts[],
): HoldfastError | undefined {
  if (request.kind !== 'change' && request.kind !== 'changeStaged') return undefined;
  if (request.allowDeletion === true || !replica.facts.value(DELETION_PROTECTION)) return undefined;
  const { configuration, staged } = replica.state;
  const operations = decodedOperations(staged, request);
  // A change that cannot be read here is not let through unchecked.
  if (operations instanceof HoldfastError) return operations;
  const deletions = deletionsBy(configuration.configuration, operations);
  const problem = describeHarm(deletions, deletions.services.length > 0 ? resources() : []);
  return problem === undefined ? undefined : new HoldfastError('CONFIG_PROTECTED', { problem });
}
