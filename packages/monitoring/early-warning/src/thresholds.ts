import type { TrendRules } from './trend.ts';

const HOUR_MS = 3_600_000;

/** The quantities measured on each node, with their early-warning thresholds. */
export const THRESHOLDS = {
  /** Duration of a recurring operation, as a fraction of its timeout. */
  agent: { near: 0.5, floor: 0.2, horizonMs: 2 * HOUR_MS },
  /** Duration of a synced store write, as a fraction of the detection timeout. A slow leader is replaced. */
  write: { near: 0.25, floor: 0.05, horizonMs: 2 * HOUR_MS },
  /** Longest event loop delay in a minute, as a fraction of the detection timeout. */
  late: { near: 0.5, floor: 0.2, horizonMs: HOUR_MS },
  /** Round-trip time on a link, as a fraction of the detection timeout. */
  way: { near: 0.25, floor: 0.1, horizonMs: HOUR_MS },
  memory: { near: 0.95, floor: 0.8, horizonMs: 12 * HOUR_MS },
  /** Usage of the file system that holds the state directory. */
  disk: { near: 0.95, floor: 0.7, horizonMs: 48 * HOUR_MS },
} as const satisfies Readonly<Record<string, TrendRules>>;

export type MeasuredKind = keyof typeof THRESHOLDS;
