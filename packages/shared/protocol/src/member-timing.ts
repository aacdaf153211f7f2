/**
 * Failure detector timing, which must be the same on all nodes. A node with a longer timeout would believe that it may
 * still act after the others have declared it lost. Milliseconds.
 */
export interface MemberTiming {
  readonly heartbeatIntervalMs: number;
  readonly detectionTimeoutMs: number;
}
