import { makeNodes, type Snapshot, voter } from '@holdfast/consensus';
import { describe, expect, test } from 'vitest';
import { putSnapshot, readConsensus, snapshotRecords } from '../../src/replicated/stored-consensus.ts';

const members = makeNodes([voter('n1')]);
const snapshot = (data: string): Snapshot => ({ index: 7, term: 2, members, data });
const LARGE = Array.from({ length: 100_000 }, (_, at) => `${at} é \u{1f525}`).join();

/** Returns the contents of the store after writing these snapshots, each replacing the previous one. */
function stored(...texts: readonly string[]) {
  const records = new Map<string, unknown>();
  for (const text of texts) {
    const { operations, records: count } = putSnapshot(
      snapshot(text),
      snapshotRecords({ records, entries: [] }),
    );
    for (const each of operations) {
      if (each.op === 'put') records.set(each.key, JSON.parse(JSON.stringify(each.value)));
      else if (each.op === 'delete') records.delete(each.key);
    }
    expect(snapshotRecords({ records, entries: [] })).toBe(count);
  }
  return { records, entries: [] };
}

describe('a stored snapshot', () => {
  test('is a single record if it is small', () => {
    const { records, entries } = stored('{}');
    expect(records.size).toBe(1);
    expect(readConsensus({ records, entries })?.snapshot).toEqual(snapshot('{}'));
  });

  test('is split into records of bounded size if it is large', () => {
    const { records, entries } = stored(LARGE);
    expect(records.size).toBeGreaterThan(3);
    for (const record of records.values()) expect(JSON.stringify(record).length).toBeLessThan(600_000);
    expect(readConsensus({ records, entries })?.snapshot).toEqual(snapshot(LARGE));
  });

  test('leaves no records of a larger or smaller predecessor behind', () => {
    for (const before of [LARGE + LARGE, LARGE.slice(0, 300_000), '{}']) {
      expect(stored(before, LARGE).records).toEqual(stored(LARGE).records);
      expect(stored(LARGE, before).records).toEqual(stored(before).records);
    }
  });

  test('is rejected if one of its records is missing', () => {
    const { records, entries } = stored(LARGE);
    records.delete('consensus/snapshot/1');
    expect(() => readConsensus({ records, entries })).toThrow(/all its records/);
  });
});
