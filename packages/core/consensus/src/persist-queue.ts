import type { Snapshot } from './entry.ts';
import type { Message, OutboundMessage } from './message.ts';
import type { PersistBatch } from './persistent-state.ts';
import type { ReplicatedLog } from './replicated-log.ts';

interface WrittenTo {
  readonly token: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

interface HeldMessage extends OutboundMessage {
  readonly token: number;
}

/** While a disk is hung, older messages than these are dropped, as on a lossy link. */
const MAX_HELD = 1000;

/**
 * Collects state changes into numbered write batches, and holds each outgoing message until the batch that it depends
 * on is on disk (Raft thesis §3.8; rule 3).
 */
export class PersistQueue {
  #nextToken = 1;
  #doneToken = 0;
  #hardStateToken = 0;
  #entriesToken = 0;
  #hardStateDirty = false;
  #commitDirty = false;
  #changedFrom: number | undefined;
  #truncatedFrom: number | undefined;
  #snapshot: Snapshot | undefined;
  #replacesLog = false;
  #compactTo: number | undefined;
  readonly #written: WrittenTo[] = [];
  #held: HeldMessage[] = [];

  /** Records a change of term or vote. No message is sent until the change is on disk. */
  markHardState(): void {
    this.#hardStateDirty = true;
    this.#hardStateToken = this.#nextToken;
  }

  /** Records that the entries from `index` to the end of the log are new. */
  markAppended(index: number): void {
    this.#changedFrom = Math.min(this.#changedFrom ?? index, index);
    this.#entriesToken = this.#nextToken;
  }

  /** Records that stored entries with an index >= `index` must be deleted. */
  markTruncated(index: number): void {
    this.#truncatedFrom = Math.min(this.#truncatedFrom ?? index, index);
    this.markAppended(index);
  }

  /** Records that a snapshot from the leader replaces the log. */
  markInstalled(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    this.#replacesLog = true;
    this.#changedFrom = undefined;
    this.#truncatedFrom = undefined;
    this.#compactTo = undefined;
    this.#entriesToken = this.#nextToken;
  }

  /** Records a local snapshot, which allows entries up to `compactTo` to be deleted. */
  markCompacted(snapshot: Snapshot, compactTo: number): void {
    this.#snapshot = snapshot;
    this.#compactTo = compactTo;
  }

  /** Forces a write of the commit index. Returns the token of the batch that will contain it. */
  markCommit(): number {
    this.#commitDirty = true;
    return this.#nextToken;
  }

  /** Whether the current term and vote are on disk. */
  get hardStateStored(): boolean {
    return this.#hardStateToken <= this.#doneToken;
  }

  /** Whether every batch returned by `take` is on disk. */
  get isIdle(): boolean {
    return this.#doneToken === this.#nextToken - 1;
  }

  /** Whether there are changes that `take` has not returned yet. */
  get dirty(): boolean {
    return (
      this.#hardStateDirty ||
      this.#commitDirty ||
      this.#changedFrom !== undefined ||
      this.#snapshot !== undefined
    );
  }

  /**
   * Returns true if the message can be sent now; otherwise holds it until its batch is written. Every message waits for
   * the term and vote, and with `afterEntries` also for the current log.
   */
  passOrHold(to: string, message: Message, afterEntries: boolean): boolean {
    const token = afterEntries ? Math.max(this.#hardStateToken, this.#entriesToken) : this.#hardStateToken;
    if (token <= this.#doneToken) return true;
    if (this.#held.push({ to, message, token }) > MAX_HELD) this.#held.shift();
    return false;
  }

  /** Returns a batch of all changes since the last call, or undefined if there are none. */
  take(
    log: ReplicatedLog,
    term: number,
    votedFor: string | null,
    commitIndex: number,
  ): PersistBatch | undefined {
    if (!this.dirty) return undefined;
    const token = this.#nextToken++;
    const from = this.#changedFrom;
    const last = log.lastIndex;
    const entries =
      from === undefined || from > last
        ? []
        : log.slice(from, last, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);
    const batch: { -readonly [K in keyof PersistBatch]: PersistBatch[K] } = {
      token,
      replacesLog: this.#replacesLog,
      entries,
      commitIndex,
      mustSync: this.#hardStateDirty || this.#commitDirty || from !== undefined || this.#replacesLog,
    };
    if (this.#hardStateDirty) batch.hardState = { term, votedFor };
    if (this.#snapshot !== undefined) batch.snapshot = this.#snapshot;
    if (this.#truncatedFrom !== undefined) batch.truncateFrom = this.#truncatedFrom;
    if (this.#compactTo !== undefined) batch.compactTo = this.#compactTo;
    if (from !== undefined || this.#replacesLog) {
      this.#written.push({ token, lastIndex: last, lastTerm: log.lastTerm });
    }
    this.#hardStateDirty = false;
    this.#commitDirty = false;
    this.#changedFrom = undefined;
    this.#truncatedFrom = undefined;
    this.#snapshot = undefined;
    this.#replacesLog = false;
    this.#compactTo = undefined;
    return batch;
  }

  /** Marks batches up to `token` as written, advances the stable index and moves unblocked messages to `released`. */
  done(token: number, log: ReplicatedLog, released: OutboundMessage[]): void {
    if (token <= this.#doneToken) return;
    this.#doneToken = token;
    let head = this.#written[0];
    while (head !== undefined && head.token <= token) {
      // Skip entries that were overwritten in the meantime; their replacements are in a later batch.
      if (log.termAt(head.lastIndex) === head.lastTerm && head.lastIndex > log.stableIndex) {
        log.stableIndex = head.lastIndex;
      }
      this.#written.shift();
      head = this.#written[0];
    }
    if (this.#held.length === 0) return;
    const waiting: HeldMessage[] = [];
    for (const message of this.#held) {
      if (message.token <= token) released.push({ to: message.to, message: message.message });
      else waiting.push(message);
    }
    this.#held = waiting;
  }

  /** The token of the batch that contains the latest entries or the snapshot being installed. */
  get newestEntriesToken(): number {
    return this.#entriesToken;
  }

  /** Returns whether all batches up to `token` are on disk. */
  isDone(token: number): boolean {
    return token <= this.#doneToken;
  }
}
