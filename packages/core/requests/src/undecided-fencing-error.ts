import { type FencingDecision, openFencingDecisions } from '@holdfast/fencing';
import { HoldfastError } from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { changeError, type ProposedChange } from './proposed-change.ts';

/**
 * Refuses a change after which it is unknown what a fence device proves. What is stored may stay.
 */
export function undecidedFencingError(
  context: NodeContext,
  request: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  return changeError(context, request, { mentions: ['stonith', 'fencing-level'], errorOf });
}

function errorOf({ present, proposed, nodes }: ProposedChange): HoldfastError | undefined {
  const keyOf = ({ kind, devices }: FencingDecision) => `${kind} ${devices}`;
  const stored = new Set(openFencingDecisions(present, nodes).map(keyOf));
  // A resource that does not say what it requires is safe: it waits for power fencing.
  const added = openFencingDecisions(proposed, nodes).find(
    (each) => each.kind !== 'fabric-scope' && !stored.has(keyOf(each)),
  );
  return added && new HoldfastError('FENCING_UNDECIDED', { problem: added.problem, remedy: added.remedy });
}
