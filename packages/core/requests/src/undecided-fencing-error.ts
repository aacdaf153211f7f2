import { type FencingDecision, openFencingDecisions } from '@holdfast/fencing';
import { HoldfastError, roughlyApplied } from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { decodedOperations, mentionsAny } from './staged-requests.ts';

/**
 * Refuses a change after which it is unknown what a fence device proves. What an earlier version has stored may stay.
 */
export function undecidedFencingError(
  { replica }: NodeContext,
  request: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  if (request.kind !== 'change' && request.kind !== 'changeStaged') return undefined;
  const { configuration, staged, members } = replica.state;
  const present = configuration.configuration;
  if (present.templates.length === 0 && !mentionsAny(staged, request, ['stonith', 'fencing-level']))
    return undefined;
  const operations = decodedOperations(staged, request);
  if (operations instanceof HoldfastError) return operations;
  const nodes = [...members.values()].flatMap(({ name, witness }) => (witness ? [] : name));
  const keyOf = ({ kind, devices }: FencingDecision) => `${kind} ${devices}`;
  const stored = new Set(openFencingDecisions(present, nodes).map(keyOf));
  // A resource that does not say what it requires is safe: it waits for power fencing.
  const added = openFencingDecisions(roughlyApplied(present, operations), nodes).find(
    (each) => each.kind !== 'fabric-scope' && !stored.has(keyOf(each)),
  );
  return added && new HoldfastError('FENCING_UNDECIDED', { problem: added.problem, remedy: added.remedy });
}
