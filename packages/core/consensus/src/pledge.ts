import type { Core } from './core.ts';
import type { PersistentState } from './persistent-state.ts';
import type { ReplicatedLog } from './replicated-log.ts';

/**
 * The durable state that a member has acknowledged to its peers: its vote in `term`, and that its log matches that
 * term's leader up to `index`. `entryTerm` is the term of the entry at `index` (0 if unknown). A majority may depend on
 * a pledge, so a store that has lost one, for example by a restore from backup, must not be counted again (rule 16).
 */
export interface Pledge {
  readonly term: number;
  readonly votedFor: string | null;
  readonly index: number;
  readonly entryTerm: number;
}

/** Returns this member's current pledge, or undefined while its term or vote is not yet on disk. */
export function pledgeOf(core: Core): Pledge | undefined {
  if (!core.persist.hardStateStored) return undefined;
  const { log, term, votedFor, matched } = core;
  const acknowledged = core.role === 'leader' ? log.stableIndex : matched.term === term ? matched.index : 0;
  const index = Math.min(acknowledged, log.stableIndex);
  const entryTerm = log.termAt(index);
  if (entryTerm === undefined) return { term, votedFor, index: 0, entryTerm: 0 };
  return { term, votedFor, index, entryTerm };
}

/** Merges two pledges. The newer term wins; within one term, the vote and the index only move forward. */
export function mergePledges(a: Pledge, b: Pledge): Pledge {
  if (a.term !== b.term) return a.term > b.term ? a : b;
  const { index, entryTerm } = a.index >= b.index ? a : b;
  if (index === a.index && (b.votedFor === null || b.votedFor === a.votedFor)) return a;
  return { term: a.term, votedFor: a.votedFor ?? b.votedFor, index, entryTerm };
}

/** A summary of a member's persisted state at startup. */
export interface StartPosition {
  readonly term: number;
  readonly votedFor: string | null;
  readonly baseIndex: number;
  readonly lastIndex: number;
  /** First index and term of each run of entries with one term, in order. */
  readonly runs: readonly (readonly [number, number])[];
}

export function startPosition({ term, votedFor }: PersistentState, log: ReplicatedLog): StartPosition {
  const runs: [number, number][] = [];
  for (let index = log.firstIndex; index <= log.lastIndex; index++) {
    const entryTerm = log.termAt(index) ?? 0;
    if (runs.at(-1)?.[1] !== entryTerm) runs.push([index, entryTerm]);
  }
  return { term, votedFor, baseIndex: log.firstIndex - 1, lastIndex: log.lastIndex, runs };
}

/**
 * Describes the part of an earlier incarnation's pledge that the store lacked at startup, or returns undefined if
 * nothing is missing. A pledge from a term older than the store's no longer applies.
 */
export function findRollback(position: StartPosition, pledge: Pledge): string | undefined {
  if (pledge.term < position.term) return undefined;
  if (pledge.term > position.term)
    return `the node had reached term ${pledge.term}, but its store is at term ${position.term}`;
  if (pledge.votedFor !== null && pledge.votedFor !== position.votedFor)
    return `the node had voted for ${pledge.votedFor} in term ${pledge.term}, but its store lacks that vote`;
  if (pledge.index > position.lastIndex)
    return `the node had acknowledged log entry ${pledge.index}, but its store ends at entry ${position.lastIndex}`;
  // Entries in a snapshot are committed, so no different entry can have been acknowledged at that index.
  if (pledge.index <= position.baseIndex || pledge.entryTerm === 0) return undefined;
  let entryTerm = 0;
  for (const [first, term] of position.runs) if (first <= pledge.index) entryTerm = term;
  if (entryTerm === pledge.entryTerm) return undefined;
  return `the node had acknowledged a different log entry at index ${pledge.index}`;
}
