import type { PersistentState, Snapshot } from '@holdfast/consensus';
import { assert, type StoredState, type StoreOperation } from '@holdfast/ports';

/** Key of the record that holds the term, vote and commit index. */
export const VOTE_KEY = 'consensus/vote';
/** Key of the record that holds the newest snapshot, or only its metadata if it is large. */
const SNAPSHOT_KEY = 'consensus/snapshot';
/** Maximum characters of snapshot text per record. Larger snapshots are split, so that no record is slow to handle. */
const RECORD_CHARS = 256 * 1024;

/** The metadata record of a snapshot whose text is stored in separate records. */
interface SnapshotOutline extends Omit<Snapshot, 'data'> {
  readonly records: number;
}

function textKey(at: number): string {
  return `${SNAPSHOT_KEY}/${at}`;
}

/** Reads the persistent Raft state from a store. Returns undefined if there is none. */
export function readConsensus(stored: StoredState): PersistentState | undefined {
  const vote = stored.records.get(VOTE_KEY) as
    | { term: number; votedFor: string | null; commitIndex: number }
    | undefined;
  const snapshot = readSnapshotRecords(stored);
  if (!vote && stored.entries.length === 0 && !snapshot) return undefined;
  const { term, votedFor, commitIndex } = vote ?? { term: 0, votedFor: null, commitIndex: 0 };
  return { term, votedFor, commitIndex, snapshot, entries: stored.entries };
}

function readSnapshotRecords(stored: StoredState): Snapshot | null {
  const record = stored.records.get(SNAPSHOT_KEY) as Snapshot | SnapshotOutline | undefined;
  if (!record) return null;
  if (!('records' in record)) return record;
  const { records, ...position } = record;
  const texts = Array.from({ length: records }, (_, at) => stored.records.get(textKey(at)));
  assert(
    texts.every((text) => typeof text === 'string'),
    'a snapshot must have all its records',
    { records },
  );
  return { ...position, data: texts.join('') };
}

/** Returns the number of records that hold the stored snapshot's text; 0 if it is inline. */
export function snapshotRecords(stored: StoredState): number {
  const record = stored.records.get(SNAPSHOT_KEY) as Partial<SnapshotOutline> | undefined;
  return record?.records ?? 0;
}

/**
 * Returns the store operations that replace the previous snapshot, and the new number of text records.
 * @param before the number of text records of the previous snapshot
 */
export function putSnapshot(
  snapshot: Snapshot,
  before: number,
): { readonly operations: readonly StoreOperation[]; readonly records: number } {
  const { data, ...position } = snapshot;
  const records = data.length > RECORD_CHARS ? Math.ceil(data.length / RECORD_CHARS) : 0;
  const value: Snapshot | SnapshotOutline = records === 0 ? snapshot : { ...position, records };
  const operations: StoreOperation[] = [{ op: 'put', key: SNAPSHOT_KEY, value }];
  for (let at = 0; at < records; at++) {
    const text = data.slice(at * RECORD_CHARS, (at + 1) * RECORD_CHARS);
    operations.push({ op: 'put', key: textKey(at), value: text });
  }
  for (let at = records; at < before; at++) operations.push({ op: 'delete', key: textKey(at) });
  return { operations, records };
}
