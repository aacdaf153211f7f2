import { NEVER } from '@holdfast/ports';
import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';

/**
 * Group commit: how long a configuration change may wait for the round in flight, in milliseconds, so that concurrent
 * changes share messages and disk writes. A single client never waits. With several clients, each waits at most this
 * long and throughput rises, because a round costs the same for one change as for many.
 */
const GATHER_MS = 5;
/**
 * How long the first change after a round waits for that round's other clients, which tend to return together. Without
 * this wait, rounds with one change would alternate with rounds with all the others. Milliseconds.
 */
const RETURN_MS = 2;
/**
 * How long admissions may wait for the round in flight, in milliseconds. A round costs every node messages and a write,
 * so the slower the rounds of a starting cluster are, the more nodes should share one.
 */
const ADMISSIONS_GATHER_MS = 500;
const DEFERRABLE: ReadonlySet<ReplicatedCommand['kind']> = new Set([
  'configure',
  'stage',
  'configureStaged',
  'unstage',
]);

/** Callback with a proposal's outcomes, or null if it is unknown whether it was applied. */
export type Decided = (outcomes: readonly CommandOutcome[] | null) => void;

/** Commands that are to be applied together. */
export interface Proposal {
  readonly commands: readonly ReplicatedCommand[];
  readonly decided: Decided | undefined;
}

/** Returns true if the commands only change the configuration. Their proposal and commit notice may then be delayed. */
export function isDeferrable(commands: readonly ReplicatedCommand[]): boolean {
  return commands.every(({ kind }) => DEFERRABLE.has(kind));
}

function isAdmission({ commands }: Proposal): boolean {
  return commands[0]?.kind === 'admit';
}

function isBatched(proposal: Proposal): boolean {
  return isDeferrable(proposal.commands) || isAdmission(proposal);
}

/** Proposals that wait to be appended. They are submitted at once, or batched while a commit round is in flight. */
export class ProposalQueue {
  #waiting: Proposal[] = [];
  /** Whether a waiting proposal must not be delayed. */
  #urgent = false;
  /** Log index of the newest configuration change or admission proposed here, until it is committed. */
  #newestIndex = 0;
  /** Number of changes in the newest round. */
  #roundSize = 0;
  /** Expected size of the next batch: the changes of the last round plus those that were waiting when it finished. */
  #expected = 0;
  /** When the oldest proposal started to wait, or when the last round finished if that is later. */
  #sinceMs = NEVER;
  #untilMs = NEVER;

  add(proposal: Proposal): void {
    if (!isBatched(proposal)) this.#urgent = true;
    this.#waiting.push(proposal);
  }

  /** Whether a batch is ready to be proposed, as of the last `gather`. */
  get ready(): boolean {
    return this.#waiting.length > 0 && this.#untilMs === NEVER;
  }

  /** Whether nothing is waiting or in flight, so that `gather` has nothing to decide. */
  get isIdle(): boolean {
    return this.#waiting.length === 0 && this.#newestIndex === 0;
  }

  /** Returns the latest time at which the waiting proposals are submitted. */
  nextDeadlineMs(): number {
    return this.#untilMs;
  }

  /** Decides whether the waiting proposals keep waiting for a larger batch. */
  gather(nowMs: number, commitIndex: number): void {
    const waiting = this.#waiting;
    const inFlight = this.#newestIndex > commitIndex;
    if (!inFlight && this.#newestIndex > 0) {
      this.#newestIndex = 0;
      this.#expected = this.#roundSize + waiting.length;
      this.#sinceMs = NEVER;
    }
    if (waiting.length > 0 && this.#sinceMs === NEVER) this.#sinceMs = nowMs;
    const gatherMs = waiting.every(isAdmission) ? ADMISSIONS_GATHER_MS : GATHER_MS;
    const waitMs = inFlight ? gatherMs : waiting.length < this.#expected ? RETURN_MS : 0;
    const dueMs = this.#sinceMs + waitMs;
    this.#untilMs = this.#urgent || waiting.length === 0 || nowMs >= dueMs ? NEVER : dueMs;
  }

  take(): readonly Proposal[] {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#urgent = false;
    this.#sinceMs = NEVER;
    this.#untilMs = NEVER;
    this.#roundSize = 0;
    this.#expected = 0;
    return waiting;
  }

  placed(proposal: Proposal, index: number): void {
    if (!isBatched(proposal)) return;
    this.#newestIndex = index;
    this.#roundSize++;
  }

  /** Stops waiting for the round in flight, because this node is no longer the leader. */
  forgetPlaced(): void {
    this.#newestIndex = 0;
    this.#expected = 0;
  }
}
