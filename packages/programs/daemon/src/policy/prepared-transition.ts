import { isDeepStrictEqual } from 'node:util';
import type { ClusterInformation } from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/node';

/** A transition with the input from which it was computed. */
export interface ComputedTransition {
  readonly input: ClusterInformation;
  readonly result: PolicyAnswer;
}

/** Age in seconds up to which a prepared transition is used. A real one can be as old when its actions start. */
const MAX_AGE_S = 5;

/**
 * Returns whether a transition that was computed in advance is the one for `input`: the inputs differ only in a few
 * seconds of their dates, and no rule or failure timeout changes the result in those seconds.
 */
export function isPreparedFor(prepared: ComputedTransition, input: ClusterInformation): boolean {
  const date = prepared.input.header['execution-date'] ?? '';
  const nowS = Number(input.header['execution-date']);
  const ageS = nowS - Number(date);
  const recheckS = Number(prepared.result.graph.header['recheck-by'] ?? Number.POSITIVE_INFINITY);
  if (!(ageS >= 0 && ageS <= MAX_AGE_S && nowS < recheckS) || prepared.result.error !== undefined)
    return false;
  return isDeepStrictEqual(prepared.input, { ...input, header: { ...input.header, 'execution-date': date } });
}
