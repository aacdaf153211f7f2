import type { Action } from './action.ts';
import type { MemberTally } from './member-tally.ts';
import type { NodeInstance } from './node-instance.ts';
import type { ResourceInstance } from './resource-instance.ts';

/** The cached effective flags of a pseudo-action for one node, with the change clock time they are valid for. */
export interface CachedFlags {
  readonly node: NodeInstance | undefined;
  readonly flags: number;
  readonly at: number;
}

/**
 * Caches lookups over the children of a group, clone or bundle, each of which may have thousands of orderings with the
 * parent's pseudo-actions. The cache is discarded when a child gets a new action.
 */
export class ChildCache {
  /** By task, the children that have a non-recurring action for it. */
  readonly childrenByTask = new Map<string, readonly ResourceInstance[]>();
  /** For a clone or bundle: by task, the newest action of each instance. */
  readonly newestByTask = new Map<string, readonly Action[]>();
  /** For a group: by task, the counts of required and unrunnable member actions. */
  readonly tallies = new Map<string, MemberTally>();
  readonly flagsByAction = new Map<Action, CachedFlags>();
}
