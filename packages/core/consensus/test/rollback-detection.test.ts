import { describe, expect, it } from 'vitest';
import {
  emptyState,
  makeNodes,
  mergePledges,
  type PersistentState,
  type Pledge,
  voter,
} from '../src/index.ts';
import { toEntry } from '../src/persistent-state.ts';
import { findRollback, startPosition } from '../src/pledge.ts';
import { ReplicatedLog } from '../src/replicated-log.ts';

const members = makeNodes(['a', 'b', 'c'].map((name) => voter(name)));
const note = { reason: 'bootstrap' };

/** Returns a persistent state whose log entries have the given terms. */
function store(term: number, votedFor: string | null, ...terms: number[]): PersistentState {
  const entries = terms.map((entryTerm, at) =>
    at === 0
      ? { index: 1, term: entryTerm, kind: 'voters' as const, payload: { members, note } }
      : { index: at + 1, term: entryTerm, kind: 'noop' as const, payload: null },
  );
  return { ...emptyState(), term, votedFor, entries };
}

function rollbackOf(state: PersistentState, pledge: Pledge): string | undefined {
  const log = new ReplicatedLog(state.snapshot ?? undefined, state.entries.map(toEntry));
  return findRollback(startPosition(state, log), pledge);
}

const pledge: Pledge = { term: 4, votedFor: 'b', index: 3, entryTerm: 4 };

describe('comparing a store with its acknowledged term, vote and log position (rule 16)', () => {
  it('finds no rollback if the store holds everything acknowledged, or more', () => {
    expect(rollbackOf(store(4, 'b', 1, 2, 4), pledge)).toBeUndefined();
    expect(rollbackOf(store(4, 'b', 1, 2, 4, 4), pledge)).toBeUndefined();
  });

  it('finds no rollback in a newer term, which supersedes the earlier acknowledgements', () => {
    expect(rollbackOf(store(5, null, 1, 2), pledge)).toBeUndefined();
  });

  it('detects a lost term', () => expect(rollbackOf(store(3, 'b', 1, 2, 3), pledge)).toMatch(/term 4/));

  it('detects a lost or changed vote', () => {
    expect(rollbackOf(store(4, null, 1, 2, 4), pledge)).toMatch(/voted for b/);
    expect(rollbackOf(store(4, 'c', 1, 2, 4), pledge)).toMatch(/voted for b/);
  });

  it('detects a lost entry at the end of the log', () =>
    expect(rollbackOf(store(4, 'b', 1, 2), pledge)).toMatch(/entry 3/));

  it('detects an entry that was replaced by another', () => {
    expect(rollbackOf(store(4, 'b', 1, 2, 3, 3), pledge)).toMatch(/a different log entry at index 3/);
  });

  it('checks only the index if the term of the entry is unknown', () => {
    expect(rollbackOf(store(4, 'b', 1, 2, 4), { ...pledge, entryTerm: 0 })).toBeUndefined();
    expect(rollbackOf(store(4, 'b', 1, 2), { ...pledge, entryTerm: 0 })).toMatch(/entry 3/);
  });

  it('treats entries covered by a snapshot as present', () => {
    const snapshot = { index: 3, term: 4, members, data: '' };
    const state = { ...store(4, 'b'), snapshot, commitIndex: 3 };
    expect(rollbackOf(state, { ...pledge, index: 2, entryTerm: 2 })).toBeUndefined();
    expect(rollbackOf(state, { ...pledge, index: 4 })).toMatch(/entry 4/);
  });
});

describe('merging two pledges (durable states) of one member', () => {
  it('keeps the newer one if the terms differ', () => {
    const newer = { term: 5, votedFor: null, index: 0, entryTerm: 0 };
    expect(mergePledges(pledge, newer)).toBe(newer);
    expect(mergePledges(newer, pledge)).toBe(newer);
  });

  it('keeps the vote and the higher log position if the terms are equal', () => {
    const further = { term: 4, votedFor: null, index: 7, entryTerm: 4 };
    const both = { term: 4, votedFor: 'b', index: 7, entryTerm: 4 };
    expect(mergePledges(pledge, further)).toEqual(both);
    expect(mergePledges(further, pledge)).toEqual(both);
    expect(mergePledges(both, pledge)).toBe(both);
  });
});
