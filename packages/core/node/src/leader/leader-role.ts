import type { FenceService } from '@holdfast/fencing';
import type { NewestReport } from '@holdfast/status';
import type { LeaseGranter } from '../authority/lease-granter.ts';
import type { LocalNode } from '../local/local-node.ts';
import type { NodeContext } from '../node-context.ts';
import type { TieBreak } from '../tie/tie-break.ts';
import type { CreateDrains } from './drains.ts';
import { Leadership } from './leadership.ts';

/** The node components that the leader role uses. */
export interface LeaderRoleParts {
  readonly member: LocalNode;
  readonly leases: LeaseGranter;
  readonly fenceService: FenceService;
  readonly tieBreak: TieBreak;
  readonly newest: NewestReport;
  readonly createDrains: CreateDrains;
}

/** Creates a `Leadership` when this node is elected, and discards it when the node steps down or the term changes. */
export class LeaderRole {
  readonly #context: NodeContext;
  readonly #parts: LeaderRoleParts;
  #leadership: Leadership | undefined;

  constructor(context: NodeContext, parts: LeaderRoleParts) {
    this.#context = context;
    this.#parts = parts;
  }

  get leadership(): Leadership | undefined {
    return this.#leadership;
  }

  /** Creates or discards the leader state to match this node's Raft role and term. */
  syncWithConsensus(): void {
    const { replica, dirtyFlags } = this.#context;
    if (this.#leadership && (!replica.isLeader || this.#leadership.term !== replica.consensus.term)) {
      this.#leadership.stepDown();
      this.#parts.fenceService.stepDown();
      this.#leadership = undefined;
      replica.abandonPending();
      dirtyFlags.dirty = true;
    }
    if (!replica.isLeader || this.#leadership) return;
    this.#leadership = new Leadership(this.#context, this.#parts, this.#parts.newest.report);
    const confirmation = this.#parts.tieBreak.takeConfirmation();
    if (confirmation) {
      this.#leadership.planner.unannounced.remember(confirmation.target, confirmation.targetIncarnation);
      this.#leadership.fencing.record(confirmation);
    }
    this.extendLease();
    dirtyFlags.dirty = true;
  }

  /** Extends the leader's own lease, which is based on the send times that a majority has acknowledged. */
  extendLease(): void {
    if (!this.#leadership) return;
    const { replica, dirtyFlags } = this.#context;
    const contactMs = replica.consensus.quorumContactMs();
    if (contactMs !== undefined && this.#parts.member.lease.extend(contactMs)) dirtyFlags.leaseExtended();
  }

  advance(): void {
    this.#leadership?.advance();
  }
}
