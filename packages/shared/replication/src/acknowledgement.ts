/**
 * A synchronous replication requirement: a commit is acknowledged to the client once any `count` of the replicas in
 * `among` have it. If `count` is 0, only the primary is certain to have the commit.
 */
export interface Acknowledgement {
  readonly count: number;
  /** Nodes of the eligible replicas, in any order. */
  readonly among: readonly string[];
}

/** Synchronous replication mode. If no replica is streaming, `on` becomes asynchronous and `strict` blocks writes. */
export type SynchronousMode = 'off' | 'on' | 'strict';

/** The next step in changing the synchronous replication requirement. */
export type AcknowledgementStep =
  | { readonly kind: 'record' | 'database'; readonly to: Acknowledgement }
  /** Earlier commits must first reach as many replicas as the database currently requires. */
  | { readonly kind: 'wait' }
  | { readonly kind: 'done' };

/** Asynchronous replication: only the primary is certain to have every commit. */
export const PRIMARY_ALONE: Acknowledgement = { count: 0, among: [] };

/** Returns the synchronous replication requirement that the database should have, given the streaming replicas. */
export function wantedAcknowledgement(options: {
  readonly mode: SynchronousMode;
  /** Number of replicas that should have each commit. */
  readonly count: number;
  readonly following: readonly string[];
  /** The requirement that the database currently enforces. */
  readonly present: Acknowledgement;
}): Acknowledgement {
  const { mode, count, present } = options;
  const among = [...options.following].sort();
  if (mode === 'off') return PRIMARY_ALONE;
  if (mode === 'on')
    return among.length === 0 ? PRIMARY_ALONE : { count: Math.min(count, among.length), among };
  // With too few replicas, writes block either way, so keep the present list: it shows who has the last commits.
  return among.length < count && present.count >= count ? present : { count, among };
}

/**
 * Returns whether every set of replicas that satisfies `record` holds all commits acknowledged under the `database`
 * requirement. A set satisfies the record if it lacks fewer than `count` of the record's nodes.
 */
export function covers(record: Acknowledgement, database: Acknowledgement): boolean {
  if (record.count === 0) return true;
  const known = database.among.filter((each) => record.among.includes(each)).length;
  const unknown = database.among.length - known;
  return unknown + Math.min(known, record.count - 1) < database.count;
}

/**
 * Returns the next step from the database's current requirement to the wanted one. The record covers the database (see
 * `covers`) after every step, so any node may fail in between. The record is therefore updated before the database
 * requires fewer or different replicas, but after the database requires more.
 * `isSettled` means that all older commits are on as many replicas as the current requirement demands.
 */
export function nextAcknowledgementStep(options: {
  readonly record: Acknowledgement;
  readonly database: Acknowledgement;
  readonly wanted: Acknowledgement;
  readonly isSettled: boolean;
}): AcknowledgementStep {
  const { record, database, wanted, isSettled } = options;
  // The record can fail to cover the database only if one of them was changed manually.
  if (!covers(record, database)) return { kind: 'record', to: PRIMARY_ALONE };
  if (!isSameAcknowledgement(database, wanted)) {
    if (covers(record, wanted)) return { kind: 'database', to: wanted };
    // The widened record covers everything that the current record covers, including unsettled commits.
    const among = [...new Set([...record.among, ...wanted.among])].sort();
    return { kind: 'record', to: { count: Math.min(record.count, wanted.count), among } };
  }
  if (isSameAcknowledgement(record, wanted)) return { kind: 'done' };
  return isSettled ? { kind: 'record', to: wanted } : { kind: 'wait' };
}

/** Returns whether two requirements have the same count and the same nodes. */
export function isSameAcknowledgement(one: Acknowledgement, other: Acknowledgement): boolean {
  if (one.count !== other.count) return false;
  const isWithin = one.among.every((each) => other.among.includes(each));
  return one.count === 0 || (one.among.length === other.among.length && isWithin);
}
