import type { DrainPhase } from '../drain.ts';

/** The drain that holds the cluster-wide lock. A failed drain keeps the lock until an operator clears it. */
export interface Drain {
  readonly id: string;
  readonly node: string;
  readonly phase: DrainPhase;
  /** Whether the drain keeps its node in standby. The operator's own standby is a separate setting. */
  readonly standby: boolean;
  /** The node's incarnation when the command started. A boot that began with a later one is the reboot. */
  readonly incarnation: number;
  /** The resources that ran on the node, each with its number of instances in the whole cluster. */
  readonly resources: readonly (readonly [id: string, instances: number])[];
  /** The time that each phase may take, in milliseconds. */
  readonly timeoutMs: number;
  /** When the phase began, in epoch milliseconds. */
  readonly sinceMs: number;
  /** Why the drain has failed. */
  readonly problem?: string;
}

/** An event in the life of a drain. */
export type DrainEvent =
  | ({ readonly type: 'begin' } & Pick<Drain, 'timeoutMs' | 'resources'>)
  | { readonly type: 'start'; readonly incarnation: number }
  | { readonly type: 'fail'; readonly problem: string }
  /** Ends a drain whose command has not started, and keeps its client from beginning again. */
  | { readonly type: 'abort'; readonly problem: string }
  /** `problem` keeps the client from beginning again, as that of `abort` does. */
  | { readonly type: 'clear'; readonly problem?: string }
  | { readonly type: 'exited' | 'rebooting' | 'rebooted' | 'complete' | 'cancel' };

/** An event with the drain to which it applies. */
export interface DrainChange {
  readonly id: string;
  readonly node: string;
  readonly event: DrainEvent;
  readonly atMs: number;
}
