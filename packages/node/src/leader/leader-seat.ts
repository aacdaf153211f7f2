import type { LeaseDesk } from '../authority/lease-desk.ts';
import type { TieBreak } from '../authority/tie-break.ts';
import type { LocalMember } from '../member/local-member.ts';
import type { NodeContext } from '../node-context.ts';
import type { NewestReport } from '../status/newest-report.ts';
import { Leadership } from './leadership.ts';

/** The node components that the leader role uses. */
export interface SeatParts {
  readonly member: LocalMember;
  readonly leases: LeaseDesk;
  readonly tieBreak: TieBreak;
  readonly newest: NewestReport;
}

/** Creates a `Leadership` when this node is elected, and discards it when the node steps down or the term changes. */
export class LeaderSeat {
  readonly #context: NodeContext;
  readonly #member: LocalMember;
  readonly #leases: LeaseDesk;
  readonly #tieBreak: TieBreak;
  readonly #newest: NewestReport;
  #present: Leadership | undefined;

  constructor(context: NodeContext, parts: SeatParts) {
    this.#context = context;
    this.#newest = parts.newest;
    this.#member = parts.member;
    this.#leases = parts.leases;
    this.#tieBreak = parts.tieBreak;
  }

  /** The leader state; undefined unless this node is the leader. */
  get leadership(): Leadership | undefined {
    return this.#present;
  }

  /** Creates or discards the leader state to match this node's Raft role and term. */
  follow(): void {
    const { replica, attention } = this.#context;
    if (this.#present && (!replica.isLeader || this.#present.term !== replica.consensus.term)) {
      this.#present.end();
      this.#present = undefined;
      replica.giveUpPending();
      attention.wanted = true;
    }
    if (!replica.isLeader || this.#present) return;
    this.#present = new Leadership(this.#context, this.#leases, this.#newest.report);
    const proof = this.#tieBreak.takeProof();
    if (proof) this.#present.fencing.record(proof);
    this.extendLease();
    attention.wanted = true;
  }

  /** Extends the leader's own lease, which is based on the send times that a majority has acknowledged. */
  extendLease(): void {
    if (!this.#present) return;
    const { replica, attention } = this.#context;
    const contactMs = replica.consensus.quorumContactMs();
    if (contactMs !== undefined && this.#member.lease.extend(contactMs)) attention.leaseExtended();
  }

  advance(): void {
    this.#present?.advance();
  }

  nextDeadlineMs(): number {
    return this.#present?.nextDeadlineMs() ?? Number.POSITIVE_INFINITY;
  }
}
