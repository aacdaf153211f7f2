import type { Members } from './quorum/voters.ts';

/** The reason for a membership change, recorded in its entry for operators and the audit trail. */
export interface MembersChangeNote {
  /** `bootstrap`, the kind of change, `sole-voter` (rule 9) or `forced` (rule 10). */
  readonly reason: string;
  /** The member that the change applies to. */
  readonly member?: string;
  /** Fencing confirmation, operator name or similar. JSON, opaque to this package. */
  readonly details?: unknown;
}

/** Payload of a `voters` entry. It takes effect when appended, not when committed (Raft thesis §4.1). */
export interface VotersPayload {
  readonly members: Members;
  readonly note: MembersChangeNote;
}

interface EntryPosition {
  /** 1 for the first entry of a cluster. */
  readonly index: number;
  readonly term: number;
  /** Encoded payload size as given by the proposer; used to limit message size and uncommitted bytes. */
  readonly bytes: number;
}

/** The no-op entry that a leader appends at the start of its term (rule 4). */
export interface NoopEntry extends EntryPosition {
  readonly kind: 'noop';
  readonly payload: null;
}

/** A membership change entry (rules 1, 4, 9, 10, 13). */
export interface VotersEntry extends EntryPosition {
  readonly kind: 'voters';
  readonly payload: VotersPayload;
}

/** A state machine command. The payload is JSON and opaque to this package. */
export interface CommandEntry extends EntryPosition {
  readonly kind: 'command';
  readonly payload: unknown;
}

/** One entry of the replicated log. Assignable to `StoredEntry` of @holdfast/ports. */
export type Entry = NoopEntry | VotersEntry | CommandEntry;

/** A snapshot of the state machine, which replaces all entries up to `index`. */
export interface Snapshot {
  readonly index: number;
  readonly term: number;
  /** The member list as of `index`. */
  readonly members: Members;
  /** The caller's serialized state, opaque to this package. It is sent in parts. */
  readonly data: string;
}

/** The size in bytes that is counted for an entry without a caller payload. */
export const smallEntryBytes = 64;
