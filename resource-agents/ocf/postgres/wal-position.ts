import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replication, unlessAbsent } from '@holdfast/agent-sdk';

/** The system identifier and WAL segment size of a database. */
export interface WalInfo {
  readonly system: string;
  /** WAL segment size in bytes. */
  readonly segment: string;
}

/** Parses an LSN such as `16/B374D848` into a byte position. */
export function parseLsn(text: string): bigint {
  const [high = '0', low = '0'] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}

export function formatLsn(bytes: bigint): string {
  return `${(bytes >> 32n).toString(16)}/${(bytes & 0xffffffffn).toString(16)}`.toUpperCase();
}

/**
 * Derives the end of the WAL from the error at which `pg_waldump` stopped: an invalid record, a stale page in a
 * recycled segment (which gives at least the last record), or a missing segment.
 */
export function endOfWal(errorOutput: string, segmentBytes: bigint): bigint | undefined {
  const [, last, next] =
    /record at ([0-9A-F]+\/[0-9A-F]+): (?:.* at ([0-9A-F]+\/[0-9A-F]+))?/.exec(errorOutput) ?? [];
  if (last !== undefined) return parseLsn(next ?? last);
  const name = /"([0-9A-F]{24})"/.exec(errorOutput)?.[1];
  return name === undefined ? undefined : segmentStart(name, segmentBytes);
}

/** Returns the position at which the WAL file of this name begins. */
export function segmentStart(name: string, segmentBytes: bigint): bigint {
  return (BigInt(`0x${name.slice(8, 16)}`) << 32n) + BigInt(`0x${name.slice(16)}`) * segmentBytes;
}

/** Returns the position and timeline history of a server whose WAL ends at `at`, from the files in pg_wal. */
export function walPosition(
  pgdata: string,
  { system, segment }: WalInfo,
  at: bigint,
): replication.DataPosition | undefined {
  // Use the newest timeline with a history file: a rewind leaves abandoned segments behind, but not their history.
  const histories = timelinesAt(pgdata, at, BigInt(segment)).map((each) => timelineHistory(pgdata, each));
  const branches = histories.find((each) => each !== undefined);
  return branches && { [system]: { at, branches } };
}

/** Formats a timeline and LSN for display, as in `3:0/5000148`. */
export function formatPosition(position: replication.DataPosition | undefined): string | undefined {
  const [stream] = Object.values(position ?? {});
  return stream && `${stream.branches.at(-1)?.name ?? '?'}:${formatLsn(stream.at)}`;
}

/**
 * Returns true if a standby cannot follow a primary because their histories diverge, or because it is on a timeline
 * that the primary never had, as after a manual promotion.
 */
export function isOnOtherTimeline(
  standby: replication.DataPosition,
  primary: replication.DataPosition,
): boolean {
  if (replication.compareData(standby, primary) === 'diverged') return true;
  const [own, others] = [standby, primary].map((each) => Object.values(each)[0]?.branches ?? []);
  const newest = own?.at(-1);
  return !others?.some(({ name, from }) => name === newest?.name && from === newest.from);
}

/** Returns the start of the newest timeline, which is the position of the last promotion. */
export function newestTimelineStart(pgdata: string, system: string): replication.DataPosition | undefined {
  const branches = timelineHistory(pgdata, newestTimeline(pgdata));
  return branches && { [system]: { at: branches.at(-1)?.from ?? 0n, branches } };
}

/** Returns the highest timeline ID that has a history file in pg_wal, or 1. */
export function newestTimeline(pgdata: string): number {
  const files = readdirSync(join(pgdata, 'pg_wal')).map((name) => /^([0-9A-F]{8})\.history$/.exec(name)?.[1]);
  return Math.max(1, ...files.flatMap((name) => (name === undefined ? [] : Number.parseInt(name, 16))));
}

export function historyName(timeline: number): string {
  return `${timeline.toString(16).toUpperCase().padStart(8, '0')}.history`;
}

/** Returns the name of the WAL segment that contains a position, without the timeline prefix. */
export function segmentName(at: bigint, segmentBytes: bigint): string {
  const number = at / segmentBytes;
  const perFile = 0x100000000n / segmentBytes;
  const hex = (value: bigint) => value.toString(16).toUpperCase().padStart(8, '0');
  return `${hex(number / perFile)}${hex(number % perFile)}`;
}

/** Returns the timelines that have a file for the segment in which the WAL ends, newest first. */
function timelinesAt(pgdata: string, at: bigint, segmentBytes: bigint): number[] {
  const segment = segmentName(at > 0n ? at - 1n : 0n, segmentBytes);
  return readdirSync(join(pgdata, 'pg_wal'))
    .filter((name) => name.length === 24 && name.endsWith(segment))
    .map((name) => Number.parseInt(name.slice(0, 8), 16))
    .sort((a, b) => b - a);
}

/** Parses a timeline's history file. Returns undefined if the file is missing. */
export function timelineHistory(
  pgdata: string,
  timeline: number,
): readonly replication.HistoryBranch[] | undefined {
  if (timeline === 1) return [{ name: '1', from: 0n }];
  const text = unlessAbsent(() => readFileSync(join(pgdata, 'pg_wal', historyName(timeline)), 'utf8'));
  if (text === undefined) return undefined;
  const ends = [...text.matchAll(/^\s*(\d+)\s+([0-9A-F]+\/[0-9A-F]+)/gim)];
  const names = [...ends.map(([, parent = '']) => parent), String(timeline)];
  return names.map((each, index) => ({
    name: each,
    from: index === 0 ? 0n : parseLsn(ends[index - 1]?.[2] ?? ''),
  }));
}
