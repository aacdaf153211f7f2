/** The node settings that time the failure detector. Milliseconds. */
interface Timing {
  readonly heartbeatIntervalMs: number;
  readonly detectionTimeoutMs: number;
}

/** The timing of a node whose settings specify none. */
export const DEFAULT_TIMING: Timing = { heartbeatIntervalMs: 200, detectionTimeoutMs: 1000 };

/** The range of `detectionTimeoutMs` in the node settings. `cluster init` accepts no less than `minSupported`. */
export const DETECTION_TIMEOUT_MS = { min: 100, minSupported: 300, max: 60_000 } as const;

/** The silence tolerance: its range, and its value in a new cluster whose settings specify no timing. */
export const SILENCE_TOLERANCE_MS = { min: 0, max: 600_000, initial: 5000 } as const;

/** The range of `heartbeatIntervalMs` in the node settings. */
export const HEARTBEAT_INTERVAL_MS = { min: 20, max: 10_000 } as const;

/** The transport redials a link that is silent for 2.5 s, so a derived heartbeat interval stays below that. */
const MAX_DERIVED_HEARTBEAT_MS = 2000;

/** Returns the timing for a detection timeout: the heartbeat interval is a fifth of it, and at most 2 s. */
export function timingFor(detectionTimeoutMs: number): Timing {
  const heartbeatIntervalMs = Math.min(Math.floor(detectionTimeoutMs / 5), MAX_DERIVED_HEARTBEAT_MS);
  return { heartbeatIntervalMs, detectionTimeoutMs };
}

/** Returns whether both settings are equal. */
export function isSameTiming(one: Timing, other: Timing): boolean {
  return (
    one.heartbeatIntervalMs === other.heartbeatIntervalMs &&
    one.detectionTimeoutMs === other.detectionTimeoutMs
  );
}

/** Formats a timing for a message, as it is written in the node settings. */
export function formatTiming({ heartbeatIntervalMs, detectionTimeoutMs }: Timing): string {
  return `"detectionTimeoutMs": ${detectionTimeoutMs}, "heartbeatIntervalMs": ${heartbeatIntervalMs}`;
}

/**
 * Lengthens a timeout, if necessary, so that it outlasts the loss of a leader. Detecting the loss and electing a
 * successor takes up to two detection timeouts even if messages are lost; the result allows twice that.
 */
export function outlastElection(timeoutMs: number, timing: Timing = DEFAULT_TIMING): number {
  return Math.max(timeoutMs, 4 * timing.detectionTimeoutMs);
}
