import type { LeaseAsk, LeaseGrant } from '@holdfast/protocol';

interface ReceivedRequest {
  readonly incarnation: number;
  readonly sentAtMs: number;
  readonly receivedAtMs: number;
}

/**
 * The leader's side of the authority lease. Keeps each node's latest request; grants go out with heartbeats,
 * except that a node's first request in a term is answered at once.
 */
export class LeaseGranter {
  readonly #requests = new Map<string, ReceivedRequest>();
  readonly #granted = new Map<string, number>();
  /** Per node, the term and incarnation of its latest request. */
  readonly #askedIn = new Map<string, { readonly term: number; readonly incarnation: number }>();
  /** Nodes whose first request in this term has not been answered. */
  readonly unanswered = new Set<string>();

  recordRequest(from: string, request: LeaseAsk, term: number, nowMs: number): void {
    const known = this.#requests.get(from);
    const { incarnation, sentAtMs } = request;
    if (known && known.incarnation > incarnation) return;
    if (known?.incarnation === incarnation && known.sentAtMs >= sentAtMs) return;
    this.#requests.set(from, { incarnation, sentAtMs, receivedAtMs: nowMs });
    const asked = this.#askedIn.get(from);
    if (asked?.term === term && asked.incarnation === incarnation) return;
    this.#askedIn.set(from, { term, incarnation });
    this.unanswered.add(from);
  }

  /**
   * Returns the lease grant for a node, or undefined if it has not requested one or no majority is known.
   * @param quorumContactMs latest time, on the leader's clock, at which a majority is known to have followed it
   */
  grant(to: string, term: number, quorumContactMs: number | undefined): LeaseGrant | undefined {
    const latest = this.#requests.get(to);
    if (!latest || quorumContactMs === undefined) return undefined;
    const quorumOffsetMs = quorumContactMs - latest.receivedAtMs;
    this.#granted.set(to, latest.receivedAtMs);
    const { incarnation, sentAtMs } = latest;
    return { kind: 'lease', term, incarnation, sentAtMs, quorumOffsetMs };
  }

  /** Returns an upper bound, on the leader's clock, for the start of any lease that it granted to the node. */
  newestGrantMs(member: string): number {
    return this.#granted.get(member) ?? Number.NEGATIVE_INFINITY;
  }

  /** Discards a node's lease request, because its new incarnation has a different clock. */
  forget(member: string): void {
    this.#requests.delete(member);
    this.#askedIn.delete(member);
  }
}

/** Returns the start of the granted lease, on the clock of the node that requested it. */
export function leaseBaseMs(grant: LeaseGrant): number {
  return grant.sentAtMs + Math.min(0, grant.quorumOffsetMs);
}
