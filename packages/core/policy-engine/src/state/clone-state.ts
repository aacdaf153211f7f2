import type { Action } from './action.ts';

/** The notification pseudo-actions around one operation of a clone. */
export interface Notification {
  readonly task: 'start' | 'stop' | 'promote' | 'demote';
  pre: Action | undefined;
  preDone: Action | undefined;
  post: Action | undefined;
  postDone: Action | undefined;
}

/** The options of a clone, and counters used while its instances are assigned. */
export interface CloneState {
  max: number;
  nodeMax: number;
  /** `clone-min`: the number of instances that must be running before dependents may run, or 0 if unset. */
  min: number;
  promotedMax: number;
  promotedNodeMax: number;
  ordered: boolean;
  /** Number of instances chosen for promotion so far. */
  promotedCount: number;
  nextNumber: number;
  /** Whether the instances are assigned and their roles are being chosen. */
  choosingRoles: boolean;
  promotionScoresAdded: boolean;
  readonly notifications: Notification[];
  /** For a cloned group of mixed agent classes, the one instance whose members stay globally unique. */
  readonly uniqueInstance: 'first' | 'last' | undefined;
}
