import type { NodeOptions } from './io.ts';

/** Timeouts derived from the configured heartbeat interval and detection timeout, all in milliseconds. */
export interface Timing {
  readonly heartbeatMs: number;
  readonly detectionMs: number;
  /**
   * Duration of the authority lease: 0.8 x detection timeout, counted from the send time of the message that earned it.
   * The lease must expire before this node can be declared lost (detection timeout) or another leader elected (election
   * timeout), with a margin for clock drift and, with `unsafe-recovery`, for stopping services. A longer lease means
   * fewer needless losses of authority; a shorter one leaves more time to stop.
   */
  readonly leaseMs: number;
  /** Resend interval for unacknowledged reports, commands and hellos: 2 x heartbeat, at most 500. */
  readonly repeatMs: number;
  /** Timeout of a client request that gets no leader or no response. */
  readonly requestMs: number;
  /** How long to wait for a node that has not been seen since startup before declaring it lost (`dc-deadtime`). */
  readonly startGraceMs: number;
  /**
   * Time for links that failed together to return one by one: up to 3 s between the ports of a restarting switch, plus
   * the transport's redial. Longer delays the recovery of a node that died meanwhile; shorter risks fencing a healthy
   * one.
   */
  readonly linksReturnMs: number;
}

/** Derives a node's timeouts from its options. */
export function deriveTiming(options: NodeOptions): Timing {
  const { heartbeatIntervalMs, detectionTimeoutMs } = options;
  return {
    heartbeatMs: heartbeatIntervalMs,
    detectionMs: detectionTimeoutMs,
    leaseMs: Math.floor(detectionTimeoutMs * 0.8),
    repeatMs: Math.min(500, heartbeatIntervalMs * 2),
    requestMs: 20_000,
    startGraceMs: 20_000,
    linksReturnMs: 5000,
  };
}
