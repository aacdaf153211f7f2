import type { Action } from './action.ts';
import type { ResourceInstance } from './resource-instance.ts';

/** Bit flags for the effects that the `first` and `then` actions of an ordering have on each other. */
export const OrderFlag = {
  none: 0,
  /** The ordering applies only if both actions are scheduled anyway. */
  ordered: 1 << 0,
  /** If `then` is required, `first` becomes required. */
  thenImpliesFirst: 1 << 1,
  /** If `first` is required, `then` becomes required. */
  firstImpliesThen: 1 << 2,
  /** Like `thenImpliesFirst`, but only if `then` belongs to a promoted instance. */
  promotedThenImpliesFirst: 1 << 3,
  /** `first` is runnable only if `then` is runnable and migratable. */
  unmigratableThenBlocks: 1 << 4,
  /** `then` is runnable and migratable only if `first` is runnable. */
  unrunnableFirstBlocks: 1 << 5,
  /** If `first` is unrunnable, `then` changes from a pseudo-action to a real action. */
  firstElseThen: 1 << 6,
  /** Like `firstImpliesThen`, but only for instances of `then` on the node of `first`. */
  firstImpliesSameNodeThen: 1 << 7,
  /** Orders a connection's probe after its container's start. Only an inactive container can block the probe. */
  nestedRemoteProbe: 1 << 8,
  /** The ordering applies only if both actions are on the same node. */
  ifOnSameNode: 1 << 9,
  /** The ordering applies only if `then` runs on, or migrates to, the node of `first`. */
  ifOnSameNodeOrTarget: 1 << 10,
  /** The ordering applies only if both actions are required and on the same node. */
  ifRequiredOnSameNode: 1 << 11,
  /** The ordering is ignored if `first` is part of a live migration. */
  ifFirstUnmigratable: 1 << 12,
  /** The ordering applies even if `first` runs in the guest node whose container `then` operates on. */
  guestAllowed: 1 << 13,
  /** The ordering affects `then` only if `then` has not happened yet. */
  asymmetric: 1 << 14,
  /** If `then` is required or unrunnable, `first` (the stop of a restart) becomes required. */
  intermediateStop: 1 << 15,
  /** The two actions never run concurrently, but neither depends on the other. */
  serialize: 1 << 16,
  /** `then` is runnable only if at least `requiredRunnableBefore` of its `first` actions are. */
  minRunnable: 1 << 17,
  /** If `first` is required, `then` stays in the graph. */
  firstImpliesThenGraphed: 1 << 18,
  /** If `then` is required, `first` stays in the graph. */
  thenImpliesFirstGraphed: 1 << 19,
  /** If `then` is required, `first` becomes optional. */
  thenCancelsFirst: 1 << 20,
  /** The ordering is ignored while `then` is a pseudo-action, such as the start of a live migration. */
  ifThenExecuted: 1 << 21,
} as const;

/** An ordering between two actions, each named by resource and operation key until the actions exist. */
export interface Ordering {
  readonly id: number;
  flags: number;
  readonly firstResource: ResourceInstance | undefined;
  readonly firstAction: Action | undefined;
  readonly firstKey: string | undefined;
  readonly thenResource: ResourceInstance | undefined;
  readonly thenAction: Action | undefined;
  readonly thenKey: string | undefined;
}
