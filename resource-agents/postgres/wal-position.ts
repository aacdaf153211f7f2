import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replication } from '@holdfast/agent-sdk';

/** Facts about the log of a database. */
export interface LogFacts {
  readonly system: string;
  /** Size of its files in bytes. */
  readonly segment: string;
}

/** A position as PostgreSQL writes it, `16/B374D848`, in bytes. */
export function walBytes(text: string): bigint {
  const [high = '0', low = '0'] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}

/** The reverse of `walBytes`. */
export function walText(bytes: bigint): string {
  return `${(bytes >> 32n).toString(16)}/${(bytes & 0xffffffffn).toString(16)}`.toUpperCase();
}

/**
 * The end of a log by what `pg_waldump` says of why it reads no further: a record that is none; a page of an earlier
 * use of the file, where at least the last record is known; a file that does not exist.
 */
export function endOfLog(said: string, segmentBytes: bigint): bigint | undefined {
  const [, last, next] =
    /record at ([0-9A-F]+\/[0-9A-F]+): (?:.* at ([0-9A-F]+\/[0-9A-F]+))?/.exec(said) ?? [];
  if (last !== undefined) return walBytes(next ?? last);
  const [, high, low] = /"[0-9A-F]{8}([0-9A-F]{8})([0-9A-F]{8})"/.exec(said) ?? [];
  return high === undefined ? undefined : (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`) * segmentBytes;
}

/**
 * Position and history of a copy that ends at `at`, as the files of its log show them. `system` identifies the
 * database: copies of different ones have nothing in common.
 */
export function walPosition(
  pgdata: string,
  { system, segment }: LogFacts,
  at: bigint,
): replication.DataPosition | undefined {
  // A rewind leaves files of the timeline that it took back, without its history.
  const histories = timelinesAt(pgdata, at, BigInt(segment)).map((each) => timelineHistory(pgdata, each));
  const branches = histories.find((each) => each !== undefined);
  return branches && { [system]: { at, branches } };
}

/** Timeline and position for people: `3:0/5000148`. */
export function shownPosition(position: replication.DataPosition | undefined): string | undefined {
  const [stream] = Object.values(position ?? {});
  return stream && `${stream.branches.at(-1)?.name ?? '?'}:${walText(stream.at)}`;
}

/**
 * True if a standby cannot follow a primary: their histories differ, or it has a timeline that the primary never had,
 * as after a promotion by hand.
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

/** The beginning of the newest timeline of a copy: where its last promotion was. */
export function newestStart(pgdata: string, system: string): replication.DataPosition | undefined {
  const branches = timelineHistory(pgdata, newestTimeline(pgdata));
  return branches && { [system]: { at: branches.at(-1)?.from ?? 0n, branches } };
}

/** The highest timeline that a copy has heard of. */
export function newestTimeline(pgdata: string): number {
  const files = readdirSync(join(pgdata, 'pg_wal')).map((name) => /^([0-9A-F]{8})\.history$/.exec(name)?.[1]);
  return Math.max(1, ...files.flatMap((name) => (name === undefined ? [] : Number.parseInt(name, 16))));
}

/** Name of the file that tells which timelines led to one. */
export function historyName(timeline: number): string {
  return `${timeline.toString(16).toUpperCase().padStart(8, '0')}.history`;
}

/** The name of the log file that holds a position, without its timeline. */
export function segmentName(at: bigint, segmentBytes: bigint): string {
  const number = at / segmentBytes;
  const perFile = 0x100000000n / segmentBytes;
  const hex = (value: bigint) => value.toString(16).toUpperCase().padStart(8, '0');
  return `${hex(number / perFile)}${hex(number % perFile)}`;
}

/** Timelines that have files of the segment in which a copy ends, newest first. */
function timelinesAt(pgdata: string, at: bigint, segmentBytes: bigint): number[] {
  const segment = segmentName(at > 0n ? at - 1n : 0n, segmentBytes);
  return readdirSync(join(pgdata, 'pg_wal'))
    .filter((name) => name.length === 24 && name.endsWith(segment))
    .map((name) => Number.parseInt(name.slice(0, 8), 16))
    .sort((a, b) => b - a);
}

/** Timelines that led to one, from its history file. Undefined: the file is missing. */
export function timelineHistory(
  pgdata: string,
  timeline: number,
): readonly replication.HistoryBranch[] | undefined {
  if (timeline === 1) return [{ name: '1', from: 0n }];
  let text: string;
  try {
    text = readFileSync(join(pgdata, 'pg_wal', historyName(timeline)), 'utf8');
  } catch {
    return undefined;
  }
  const ends = [...text.matchAll(/^\s*(\d+)\s+([0-9A-F]+\/[0-9A-F]+)/gim)];
  const names = [...ends.map(([, parent = '']) => parent), String(timeline)];
  return names.map((each, index) => ({
    name: each,
    from: index === 0 ? 0n : walBytes(ends[index - 1]?.[2] ?? ''),
  }));
}
