import type { NodeContext } from '../../node-context.ts';
import type { TimedPart } from '../../timed-part.ts';
import type { TransitionsUnderWay } from '../transitions/transitions-under-way.ts';
import type { MemberBoard } from './member-board.ts';

/** Within this time each member is asked once. Longer leaves what was missed unseen for longer. Milliseconds. */
const ROUND_MS = 5 * 60_000;

/**
 * Has one member after the other tell everything that it has, while it has nothing to do. Reports tell changes only: a
 * change that was not told would leave a service that nobody watches, and a status that says all is well.
 */
export class BoardReview implements TimedPart {
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  readonly #current: TransitionsUnderWay;
  #dueMs: number;
  #turn = 0;

  constructor(context: NodeContext, board: MemberBoard, current: TransitionsUnderWay) {
    this.#context = context;
    this.#board = board;
    this.#current = current;
    this.#dueMs = context.nowMs + this.#pauseMs;
  }

  advance(): void {
    const { nowMs, replica, outbox } = this.#context;
    if (nowMs < this.#dueMs) return;
    this.#dueMs = nowMs + this.#pauseMs;
    const members = [...replica.state.members.values()];
    const member = members[this.#turn++ % members.length];
    if (member?.status !== 'admitted' || this.#current.isBusy(member.name)) return;
    const { name, incarnation } = member;
    if (!this.#board.current(name, incarnation)) return;
    // As to one of which this leader knows nothing.
    outbox.send(name, { kind: 'reportReceived', term: replica.consensus.term, incarnation, sequence: 0 });
  }

  nextDeadlineMs(): number {
    return this.#dueMs;
  }

  get #pauseMs(): number {
    return ROUND_MS / Math.max(1, this.#context.replica.state.members.size);
  }
}
