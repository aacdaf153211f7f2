import { assert, type StoredEntry } from '@holdfast/ports';
import {
  type Entry,
  type MembersChangeNote,
  type Snapshot,
  smallEntryBytes,
  type VotersPayload,
} from './entry.ts';
import { findVoter, type Members, makeNodes, voter } from './quorum/voters.ts';

/** The state that must survive a restart (Raft thesis §3.8; rule 3). JSON. */
export interface PersistentState {
  readonly term: number;
  /** The candidate that this member voted for in `term`. */
  readonly votedFor: string | null;
  readonly snapshot: Snapshot | null;
  /** Consecutive entries; the first ones may also be covered by the snapshot. */
  readonly entries: readonly StoredEntry[];
  /** A lower bound of the commit index, persisted so that older member lists stay obsolete after a restart. */
  readonly commitIndex: number;
}

/** Changes to write to disk in field order, as one atomic, synced batch. */
export interface PersistBatch {
  /** The value to pass to `persisted`. Batches must be written in token order. */
  readonly token: number;
  /** Term and vote, if they changed. */
  readonly hardState?: { readonly term: number; readonly votedFor: string | null };
  /** A new snapshot. With `replacesLog` it came from the leader, and all stored entries must be deleted. */
  readonly snapshot?: Snapshot;
  readonly replacesLog: boolean;
  /** Index of the first stored entry to delete; all later entries are deleted too. */
  readonly truncateFrom?: number;
  /** Entries to append after the truncation. */
  readonly entries: readonly Entry[];
  /** Index of the last stored entry to delete; all earlier entries are deleted too. */
  readonly compactTo?: number;
  /** The commit index, to be stored with every batch that has `mustSync`. */
  readonly commitIndex: number;
  /** Whether the batch needs an fsync. False for log compaction, on which no reply depends. */
  readonly mustSync: boolean;
}

/** Returns the state of a member that has never joined a cluster. It waits for a leader to contact it. */
export function emptyState(): PersistentState {
  return { term: 0, votedFor: null, snapshot: null, entries: [], commitIndex: 0 };
}

/**
 * Returns the initial state of a new cluster (rule 1). Exactly one member starts with it, usually as `[voter(self)]`;
 * the others join with `emptyState()`. Tests and simulations may start several members with the same list.
 */
export function bootstrapState(members: Members): PersistentState {
  const payload: VotersPayload = { members, note: { reason: 'bootstrap' } };
  const entry: Entry = { index: 1, term: 1, kind: 'voters', payload, bytes: smallEntryBytes };
  return { term: 1, votedFor: null, snapshot: null, entries: [entry], commitIndex: 1 };
}

/** An operator's decision to force recovery after the permanent loss of a majority (rule 10). */
export interface ForcedRecovery {
  /**
   * The only member that continues; the state being rewritten must be its own. It may be a learner, because a member
   * that left cleanly has no vote and may be the only one remaining.
   */
  readonly survivor: string;
  /** The new epoch of the cluster identity. The caller rejects messages from older epochs. */
  readonly epoch: number;
  /** The operator's name, stored with `reason` in the audit record (S11). */
  readonly operator: string;
  readonly reason: string;
}

/**
 * Rewrites the persisted state of a stopped member to make it the only voter (rule 10). Acknowledged writes that never
 * reached this member are lost; the appended entry permanently records that risk. All other members are removed and may
 * rejoin only as wiped learners; the caller enforces that through the epoch.
 *
 * @throws AssertionFailure if the survivor is not a member in this state
 */
export function forceRecovery(state: PersistentState, decision: ForcedRecovery): PersistentState {
  const entries = state.entries.map(toEntry);
  const last = entries.at(-1);
  const lastIndex = last?.index ?? state.snapshot?.index ?? 0;
  const before = newestMembers(state);
  const { survivor } = decision;
  const isMember = findVoter(before, survivor) !== undefined || before.learners.includes(survivor);
  assert(isMember, 'the survivor must be a voter or learner', { survivor });
  const barred = [...before.voters.map(({ name }) => name), ...before.learners].filter(
    (name) => name !== survivor,
  );
  const term = state.term + 1;
  const note: MembersChangeNote = {
    reason: 'forced',
    member: survivor,
    details: { ...decision, barred, commitIndex: state.commitIndex, lastIndex, possibleLoss: true },
  };
  const members = makeNodes([voter(survivor)]);
  const entry: Entry = {
    index: lastIndex + 1,
    term,
    kind: 'voters',
    payload: { members, note },
    bytes: smallEntryBytes,
  };
  return { ...state, term, votedFor: survivor, entries: [...entries, entry] };
}

/** Converts a stored entry to a typed `Entry`, computing its size if none was stored. */
export function toEntry(stored: StoredEntry): Entry {
  const known = (stored as Partial<Entry>).bytes;
  const bytes = known ?? Math.max(smallEntryBytes, JSON.stringify(stored.payload ?? null).length);
  const { index, term } = stored;
  assert(
    Number.isSafeInteger(index) && index >= 1 && Number.isSafeInteger(term) && term >= 1,
    'the index and term of an entry must be positive integers',
    {
      index,
      term,
    },
  );
  if (stored.kind === 'noop') return { index, term, bytes, kind: 'noop', payload: null };
  if (stored.kind === 'command') return { index, term, bytes, kind: 'command', payload: stored.payload };
  const payload = stored.payload as Partial<VotersPayload> | null;
  assert(
    payload?.members !== undefined && payload.note !== undefined,
    'a voters entry must have a node list',
    {
      index,
    },
  );
  const { voters, learners, object } = payload.members;
  const members = makeNodes(voters, learners, object);
  return { index, term, bytes, kind: 'voters', payload: { members, note: payload.note } };
}

/** Returns the member list that is active at the end of a stored log. */
export function newestMembers({ snapshot, entries }: PersistentState): Members {
  for (let at = entries.length - 1; at >= 0; at--) {
    const stored = entries[at];
    if (stored?.kind === 'voters') return (stored.payload as VotersPayload).members;
  }
  return snapshot?.members ?? { voters: [], learners: [] };
}
