import type { CostKind } from '@holdfast/replication';

/**
 * The phase of a drain. `moving`: the node's resources move away. `running`: the command runs. `rebooting`: the command
 * has ended and the host has yet to reboot. `returning`: the node takes resources again and its replicas catch up.
 */
export type DrainPhase = 'moving' | 'running' | 'rebooting' | 'returning' | 'failed';

/**
 * What the client of a drain asks for or reports. `acquire` is repeated until the phase is `running`, and `poll` from
 * then on. `exited`, `rebooting` and `failed` report the end of the command. `cancel` gives up a drain whose command
 * has not been started. `clear` ends a failed drain of any node, or the local node's wait for a reboot. It also cancels
 * the drain in the phase `moving` or, if the lock is free, the drains that wait.
 */
export const DRAIN_STEPS = ['acquire', 'poll', 'exited', 'rebooting', 'failed', 'cancel', 'clear'] as const;

/** The longest timeout of a drain: one week, in milliseconds. */
export const MAX_DRAIN_TIMEOUT_MS = 7 * 86_400_000;

/** One step of the drain of the node that receives the request. Every step may be repeated. */
export interface DrainRequest {
  readonly kind: 'drain';
  readonly step: (typeof DRAIN_STEPS)[number];
  /** A unique id of the drain, chosen by the client. */
  readonly id: string;
  /** For `acquire`: the time that each phase may take, in milliseconds. */
  readonly timeoutMs?: number;
  /** For `acquire`: what the operator agrees that the drain may cost a database. @default nothing */
  readonly accept?: readonly CostKind[];
  /** For `failed`: how the command ended. */
  readonly problem?: string;
  /** The node that received the request, which fills this in. */
  readonly from?: { readonly node: string };
  readonly origin: string;
}

/** The state of a drain after a step. */
export interface DrainAnswer {
  /**
   * The phase if this drain holds the lock, and `failed` also if another drain has failed. Otherwise `queued`: another
   * drain holds the lock; `waiting`: the node cannot be spared now; `refused`: waiting would not help, or the drain
   * was ended before its command; `completed`; or `none`: the cluster knows no such drain.
   */
  readonly state: DrainPhase | 'queued' | 'waiting' | 'refused' | 'completed' | 'none';
  /** The node that holds the lock or whose drain has failed, or else the requesting node. */
  readonly node: string;
  /** What the drain is waiting for, or why it was refused or has failed. */
  readonly reason?: string;
  /** For `clear`: the nodes whose drains were cancelled. */
  readonly cancelled?: readonly string[];
}
