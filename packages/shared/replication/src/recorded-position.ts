import { compareData, type DataPosition, dataBeyond } from './data-position.ts';
import type { CopyReport } from './replica-report.ts';
import {
  type ReplicationRecord,
  replicationRecordFromText,
  replicationRecordToText,
} from './replication-record.ts';

/*
 * The record's `since` identifies the database by its history, and is a position that the database has reached. A
 * promotion sets it to the start of the new branch, and the primary advances it from time to time.
 */

/** Returns true if data belongs to another database than the recorded one. */
export function isOtherDatabase(position: DataPosition, { since = {} }: ReplicationRecord): boolean {
  const streams = Object.keys(since).filter((name) => since[name]?.branches.length);
  return streams.length > 0 && !streams.some((name) => name in position);
}

/** Returns true if data lacks something that the recorded database is known to have had. */
export function isOutdated(position: DataPosition, { since = {} }: ReplicationRecord): boolean {
  // A promotion may record its first transaction in advance, and fail before it has written that.
  const reached = Object.entries(since).map(([name, { at, branches }]) => {
    const from = branches.at(-1)?.from ?? 0n;
    return [name, { at: at > from + 1n ? at : from, branches }] as const;
  });
  return dataBeyond(Object.fromEntries(reached), position) > 0n;
}

/** Returns true if the last primary's data lacks something that it is known to have had. */
export function isOldCopyOfPrimary(position: DataPosition, record: ReplicationRecord): boolean {
  return isOutdated(position, record) || dataBeyond(record.alone ?? {}, position) > 0n;
}

/** Returns true once the primary has advanced the position, which all of its replicas had then reached. */
export function hasAdvanced({ since = {} }: ReplicationRecord): boolean {
  return Object.values(since).some(({ at, branches }) => at > (branches.at(-1)?.from ?? 0n) + 1n);
}

/**
 * Returns the record with the newest position that the primary and all of its replicas have reported, or undefined if
 * that is not newer. A position that only the primary has reached could be lost in a legitimate failover.
 */
export function advancedRecord(
  record: ReplicationRecord,
  reports: readonly CopyReport[],
): ReplicationRecord | undefined {
  const { primary, acknowledgement, withinLagLimit = [], since = {} } = record;
  const following = reports.filter(({ role, upstream }) => role === 'replica' && upstream === primary);
  const nodes = [primary, ...acknowledgement.among, ...withinLagLimit, ...following.map(({ node }) => node)];
  const positions = nodes.map((name) => reports.find(({ node }) => node === name)?.position);
  const isReachedBy = (one: DataPosition) => (other: DataPosition | undefined) =>
    other !== undefined && dataBeyond(one, other) === 0n;
  const oldest = positions.find((each) => each && positions.every(isReachedBy(each)));
  if (!oldest || compareData(oldest, since) !== 'ahead') return undefined;
  return { ...record, revision: record.revision + 1, since: oldest };
}

/** Returns the record with the position of a primary that commits alone, or undefined if that is not newer. */
export function recordWithLonePosition(
  record: ReplicationRecord,
  position: DataPosition,
): ReplicationRecord | undefined {
  const { acknowledgement, since = {}, alone = since } = record;
  if (acknowledgement.count > 0 || compareData(position, alone) !== 'ahead') return undefined;
  return { ...record, revision: record.revision + 1, alone: position };
}

/** Returns true if two encoded records differ only in a position that the primary has advanced. */
export function isMerelyAdvanced(before = '', after = ''): boolean {
  const [one, other] = [before, after].map(replicationRecordFromText);
  const lone = one && other?.alone && recordWithLonePosition(one, other.alone);
  if (lone) return replicationRecordToText(lone) === after;
  if (!one || !other?.since || compareData(other.since, one.since ?? {}) !== 'ahead') return false;
  return replicationRecordToText({ ...one, revision: one.revision + 1, since: other.since }) === after;
}
