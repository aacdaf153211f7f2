import type { TrendRules } from './trend.ts';

const HOUR_MS = 3_600_000;

/** Things that are measured on each member, and when they are warned of. */
export const MEASURED = {
  /** Time of an operation that comes again and again, of its timeout. */
  agent: { near: 0.5, floor: 0.2, horizonMs: 2 * HOUR_MS },
  /** Synced write of the store, of the detection timeout: a leader that writes so slowly is replaced. */
  write: { near: 0.25, floor: 0.05, horizonMs: 2 * HOUR_MS },
  /** The longest delay of the daemon's own timers in a minute, of the detection timeout. */
  late: { near: 0.5, floor: 0.2, horizonMs: HOUR_MS },
  /** Heartbeats of another member that did not come on a link, of half of them. */
  loss: { near: 0.2, floor: 0.1, horizonMs: HOUR_MS },
  /** Way to another member and back on a link, beyond the wait for its next heartbeat, of the detection timeout. */
  way: { near: 0.25, floor: 0.1, horizonMs: HOUR_MS },
  memory: { near: 0.95, floor: 0.8, horizonMs: 12 * HOUR_MS },
  /** Disk of the state directory. */
  disk: { near: 0.95, floor: 0.7, horizonMs: 48 * HOUR_MS },
} as const satisfies Readonly<Record<string, TrendRules>>;

/** One of them. */
export type MeasuredKind = keyof typeof MEASURED;
