import { isOwner, MAX_CLAIMS, type ReplicatedState, refusal } from '@holdfast/cluster-state';
import type { ApiResponse, ClaimRequest } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

/** Maximum length of a claim's name and of its value. */
const MAX_CHARS = 1000;

/** Returns an error if the name or the value is invalid. */
export function claimProblem(request: ClaimRequest): ApiResponse | undefined {
  const refuse = (problem: string) => refusal('REQUEST_INVALID', { problem });
  if (request.name === '') return refuse('a claim requires a name');
  const longest = Math.max(request.name.length, request.value?.length ?? 0);
  if (longest > MAX_CHARS)
    return refuse(`a claim's name and value are limited to ${MAX_CHARS} characters each`);
  return undefined;
}

/**
 * Returns true if the request needs no log entry. That matters because instances send a request with every monitor. A
 * write by the owner always needs an entry, because a release of its previous claim may still be in flight.
 */
export function changesNothing(
  { claims }: ReplicatedState,
  { name, copy, value, life }: ClaimRequest,
): boolean {
  const known = claims.get(name);
  if (value === undefined || !known) return value === undefined || value === null;
  return life !== undefined && !isOwner(known, { node: life.node, copy });
}

/** Returns the log command for an instance's claim request, or an error response. */
export function claimCommand(
  { claims }: ReplicatedState,
  { name, copy, value = null, life }: ClaimRequest,
): ReplicatedCommand | ApiResponse {
  if (!life) return refusal('REQUEST_INVALID', { problem: 'a claim must come from a cluster node' });
  if (value !== null && claims.size >= MAX_CLAIMS && !claims.get(name)) {
    const problem = `the limit of ${MAX_CLAIMS} claims has been reached`;
    return refusal('REQUEST_INVALID', { problem });
  }
  return { kind: 'claim', name, copy, value, ...life };
}
