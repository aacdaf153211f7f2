import { assert } from '@holdfast/ports';
import type { Entry, Snapshot } from './entry.ts';
import type { Members } from './quorum/voters.ts';

/** A member list and the index of the entry that set it. */
export interface MembersAt {
  readonly index: number;
  readonly members: Members;
  /** The reason for the membership change; see `MembersChangeNote`. */
  readonly reason: string;
}

const noMembers: MembersAt = { index: 0, members: { voters: [], learners: [] }, reason: 'none' };

/**
 * The in-memory Raft log: a snapshot and the consecutive entries after it, plus some earlier entries retained for slow
 * members. Tracks the active member list and how much of the log is on disk.
 */
export class ReplicatedLog {
  snapshot: Snapshot | undefined;
  /** The highest index up to which the log is on this member's disk. */
  stableIndex = 0;
  #entries: Entry[] = [];
  /** The index just before the first retained entry. */
  #baseIndex = 0;
  #baseTerm = 0;
  #lists: MembersAt[] = [];

  constructor(snapshot: Snapshot | undefined, entries: readonly Entry[]) {
    const first = entries[0];
    this.snapshot = snapshot;
    if (snapshot !== undefined) {
      this.#lists.push({ index: snapshot.index, members: snapshot.members, reason: 'snapshot' });
      assert(first === undefined || first.index <= snapshot.index + 1, 'the log must continue its snapshot', {
        snapshotIndex: snapshot.index,
        firstIndex: first?.index,
      });
    } else {
      assert(first === undefined || first.index === 1, 'a log without a snapshot must start at index 1', {
        firstIndex: first?.index,
      });
    }
    if (snapshot !== undefined && (first === undefined || first.index === snapshot.index + 1)) {
      this.#baseIndex = snapshot.index;
      this.#baseTerm = snapshot.term;
    } else if (first !== undefined && first.index > 1) {
      // The term preceding the first retained entry is unknown, so that entry itself becomes the base.
      this.#baseIndex = first.index;
      this.#baseTerm = first.term;
      entries = entries.slice(1);
    }
    for (const entry of entries) this.append(entry);
    assert(this.lastIndex >= (snapshot?.index ?? 0), 'the log must not end before its snapshot');
    assert(
      snapshot === undefined || this.termAt(snapshot.index) === snapshot.term,
      'log and snapshot must agree',
    );
    this.stableIndex = this.lastIndex;
  }

  get firstIndex(): number {
    return this.#baseIndex + 1;
  }

  get lastIndex(): number {
    return this.#baseIndex + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#baseTerm;
  }

  /** The member list that is active at the end of the log; empty if none has been received yet. */
  get members(): MembersAt {
    return this.#lists.at(-1) ?? noMembers;
  }

  /** Returns the member list active at `index`. Lists that were replaced before the snapshot are not kept. */
  membersAt(index: number): MembersAt {
    for (let at = this.#lists.length - 1; at >= 0; at--) {
      const list = this.#lists[at];
      if (list !== undefined && list.index <= index) return list;
    }
    return noMembers;
  }

  /** Returns the member list active at `index` and all later ones, oldest first. */
  listsFrom(index: number): readonly MembersAt[] {
    const first = this.membersAt(index).index;
    return this.#lists.filter((list) => list.index >= first);
  }

  /** Returns the term of the entry at `index`, or undefined if it is compacted or beyond the end. */
  termAt(index: number): number | undefined {
    if (index === this.#baseIndex) return this.#baseTerm;
    return this.#entries[index - this.#baseIndex - 1]?.term;
  }

  entryAt(index: number): Entry | undefined {
    return this.#entries[index - this.#baseIndex - 1];
  }

  /** Returns the entries from `from` to `to` inclusive, within the limits but always at least one. */
  slice(from: number, to: number, maxEntries: number, maxBytes: number): Entry[] {
    assert(from > this.#baseIndex, 'compacted entries must not be read', {
      from,
      base: this.#baseIndex,
    });
    const start = from - this.#baseIndex - 1;
    const limit = Math.min(to - this.#baseIndex, this.#entries.length, start + maxEntries);
    let end = start;
    let bytes = 0;
    while (end < limit) {
      bytes += this.#entries[end]?.bytes ?? 0;
      if (bytes > maxBytes && end > start) break;
      end++;
    }
    return this.#entries.slice(start, end);
  }

  append(entry: Entry): void {
    assert(entry.index === this.lastIndex + 1, 'the log must have no gaps', {
      index: entry.index,
      lastIndex: this.lastIndex,
    });
    assert(entry.term >= this.lastTerm, 'the term must not decrease', {
      term: entry.term,
      lastTerm: this.lastTerm,
    });
    this.#entries.push(entry);
    if (entry.kind === 'voters' && entry.index > this.members.index) {
      const { members, note } = entry.payload;
      this.#lists.push({ index: entry.index, members, reason: note.reason });
    }
  }

  /** Deletes all entries with an index >= `index`, and reverts any membership changes among them. */
  truncateFrom(index: number): void {
    assert(index > this.#baseIndex, 'compacted entries must not be truncated', {
      index,
      base: this.#baseIndex,
    });
    this.#entries.length = Math.min(this.#entries.length, index - this.#baseIndex - 1);
    while (this.members.index >= index && this.#lists.length > 0) this.#lists.pop();
    this.stableIndex = Math.min(this.stableIndex, index - 1);
  }

  /** Adopts `snapshot` and discards entries up to `keepAfter`, which must not exceed the snapshot's index. */
  compact(snapshot: Snapshot, keepAfter: number): void {
    const term = this.termAt(keepAfter);
    assert(term !== undefined && keepAfter <= snapshot.index, 'compaction must stay within the log', {
      keepAfter,
    });
    this.#entries.splice(0, keepAfter - this.#baseIndex);
    this.#baseIndex = keepAfter;
    this.#baseTerm = term;
    this.snapshot = snapshot;
    const current = this.membersAt(snapshot.index);
    this.#lists = this.#lists.filter((list) => list.index >= current.index);
  }

  /** Replaces the whole log with a snapshot from the leader that is not on disk yet. */
  reset(snapshot: Snapshot): void {
    this.#entries = [];
    this.#baseIndex = snapshot.index;
    this.#baseTerm = snapshot.term;
    this.snapshot = snapshot;
    this.#lists = [{ index: snapshot.index, members: snapshot.members, reason: 'snapshot' }];
    this.stableIndex = 0;
  }

  /** Returns whether a log ending at (`term`, `index`) is at least as up to date as this one (Raft thesis §3.6.1). */
  isUpToDate(term: number, index: number): boolean {
    return term > this.lastTerm || (term === this.lastTerm && index >= this.lastIndex);
  }

  /** Returns the last index <= `index` with a term <= `term`: the latest at which diverged logs may match. */
  lastIndexWithTermAtMost(term: number, index: number): number {
    let at = Math.min(index, this.lastIndex);
    while (at > this.#baseIndex && (this.termAt(at) ?? 0) > term) at--;
    return at;
  }
}
