import type { ServiceStanding } from '@holdfast/protocol';

/** A node's standing for one service. */
export interface Candidate extends Omit<ServiceStanding, 'id'> {
  readonly node: string;
}

/** The score of a holder in maintenance. It cannot give way, so it outranks every placement score. */
export const PINNED_SCORE = Number.MAX_SAFE_INTEGER;
/** The score of a drained node. It gives way as soon as it hears a peer, so that peer must not give way to it. */
export const DRAINED_SCORE = Number.MIN_SAFE_INTEGER;

/**
 * Chooses the node that runs a service, among the nodes in contact (rule 30). Every node that has the same standings
 * makes the same choice: a holder before any other node, then the highest score, then the first name. Returns undefined
 * if no node can run the service, or if none may start it before a holder that cannot keep it has stopped it.
 *
 * @param preempts whether a holder gives way to a node with a higher score
 */
export function elect(candidates: readonly Candidate[], preempts: boolean): string | undefined {
  const holders = candidates.filter(({ holds }) => holds);
  const [holder, other] = [best(holders), best(candidates)];
  if (holders.length === 0) return other?.node;
  const isOutranked = preempts && (other?.score ?? 0) > (holder?.score ?? 0);
  return isOutranked ? undefined : holder?.node;
}

function best(candidates: readonly Candidate[]): Candidate | undefined {
  return candidates
    .filter(({ score }) => score !== null)
    .sort((a, b) => (b.score ?? 0) - (a.score ?? 0) || (a.node < b.node ? -1 : 1))[0];
}
