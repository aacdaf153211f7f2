import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import type { MemberBoard } from './member-board.ts';

/** How long a transition waits for the report of a node that owns nothing, in detection timeouts. */
const PATIENCE = 3;

/** Tracks the admitted nodes that have not yet reported to this leader. Transitions wait for their reports. */
export class AwaitedReports {
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  /** Per node incarnation, when the wait started. */
  readonly #sinceMs = new Map<string, number>();

  constructor(context: NodeContext, board: MemberBoard) {
    this.#context = context;
    this.#board = board;
  }

  /** Returns true if every admitted node has reported, except those that own nothing and have timed out. */
  areHere(): boolean {
    const { replica, nowMs } = this.#context;
    const { members } = replica.state;
    // A leader that is not admitted itself, or counts as lost, must not schedule as if it were another node.
    if (members.get(replica.consensus.self)?.status !== 'admitted') return false;
    const before = new Map(this.#sinceMs);
    this.#sinceMs.clear();
    for (const { name, status, incarnation } of members.values()) {
      if (status !== 'admitted' || this.#board.current(name, incarnation)) continue;
      const life = `${name}#${incarnation}`;
      this.#sinceMs.set(life, before.get(life) ?? nowMs);
    }
    if (this.#sinceMs.size === 0) return true;
    return this.nextDeadlineMs() === NEVER && !this.#mayHaveSomething();
  }

  /** Returns when the next wait times out. */
  nextDeadlineMs(): number {
    const { nowMs, timing } = this.#context;
    const dueMs = [...this.#sinceMs.values()].map((sinceMs) => sinceMs + PATIENCE * timing.detectionMs);
    return Math.min(...dueMs.filter((each) => each > nowMs));
  }

  /** Returns true if an awaited node owns an instance. Only its report can show whether that still runs. */
  #mayHaveSomething(): boolean {
    const awaited = new Set([...this.#sinceMs.keys()].map((life) => life.slice(0, life.lastIndexOf('#'))));
    return [...this.#context.replica.state.holders.values()].some((all) =>
      all.some(({ node }) => awaited.has(node)),
    );
  }
}
