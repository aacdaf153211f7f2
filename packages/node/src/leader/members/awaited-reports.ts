import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import type { MemberBoard } from './member-board.ts';

/** So long a plan waits for the report of a member that can have nothing, in detection times. */
const PATIENCE = 3;

/** First reports of acknowledged members to this leader, for which plans wait. */
export class AwaitedReports {
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  /** Time since which each life is waited for. */
  readonly #sinceMs = new Map<string, number>();

  constructor(context: NodeContext, board: MemberBoard) {
    this.#context = context;
    this.#board = board;
  }

  /** True if every acknowledged member has told this leader about itself that may have something. */
  areHere(): boolean {
    const { replica, nowMs } = this.#context;
    const { members } = replica.state;
    // A leader that is not acknowledged itself, or counts as lost, must not plan as if it were somebody else.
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

  /** Time at which the next one is waited for no longer. */
  nextDeadlineMs(): number {
    const { nowMs, timing } = this.#context;
    const dueMs = [...this.#sinceMs.values()].map((sinceMs) => sinceMs + PATIENCE * timing.detectionMs);
    return Math.min(...dueMs.filter((each) => each > nowMs));
  }

  /** Without its word nobody knows whether what a member had by the log still runs. */
  #mayHaveSomething(): boolean {
    const awaited = new Set([...this.#sinceMs.keys()].map((life) => life.slice(0, life.lastIndexOf('#'))));
    return [...this.#context.replica.state.holders.values()].some((all) =>
      all.some(({ node }) => awaited.has(node)),
    );
  }
}
