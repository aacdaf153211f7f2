import type { Log, NodeRecord, ReadOnlyNode } from '@holdfast/cluster-state';
import type { OperationExecutor } from '@holdfast/operations';
import type { Standings } from '@holdfast/protocol';

type TimerName = 'failover without a leader' | 'standings';

/** What this package may use of its node. It can neither propose to the log nor send anything but its standings. */
export type LocalNode = ReadOnlyNode & {
  readonly timing: { readonly linksReturnMs: number };
  readonly replica: { readonly isBehind: boolean };
  readonly autonomy: { readonly mustStopAll: boolean };
  readonly maintenanceScope: { coversInstance(instance: string, node: string): boolean };
  readonly mesh: { monitors(name: string): boolean; isLeaf(name: string): boolean };
  readonly timers: {
    hasPassed(name: TimerName, atMs: number): boolean;
    after(name: TimerName, delayMs: number): number;
  };
  readonly outbox: { readonly log: Log; send(to: string, message: Standings): void };
  /** Whether this node manages the resources itself. Only this package sets it. */
  readonly availability: { isLocal: boolean };
  readonly dirtyFlags: { dirty: boolean };
};

/** What this package may use of the node's instances. */
export type LocalOperations = Pick<OperationExecutor, 'admit' | 'retry' | 'slots' | 'attributes'>;

/** The node as a member of the cluster. */
export interface LocalRole {
  readonly operations: LocalOperations;
  readonly admitted: boolean;
  readonly record: NodeRecord | undefined;
  readonly lease: { holds(nowMs: number): boolean };
}
