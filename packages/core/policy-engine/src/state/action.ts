import type { NodeInstance } from './node-instance.ts';
import type { OperationConfig } from './operation-config.ts';
import type { ResourceInstance } from './resource-instance.ts';

/** Bit flags for the state of an action. */
export const ActionFlag = {
  /** A pseudo-action: nothing is executed, but other actions can be ordered around it. */
  pseudo: 1 << 0,
  /** All prerequisites of the action can be met. */
  runnable: 1 << 1,
  /** The action is not required in this transition. */
  optional: 1 << 2,
  /** The action stays in the graph even if it is optional. */
  alwaysInGraph: 1 << 3,
  /** The stop or start may be replaced by a live migration. */
  migratable: 1 << 4,
  /** A stop that cleans up after a dangling or aborted live migration. */
  migrationAbort: 1 << 5,
  /** The action is runnable only if enough of its inputs are (`clone-min`, `require-all=false`). */
  minRunnable: 1 << 6,
  /** The leader executes the action instead of the action's node. */
  onLeader: 1 << 7,
  /** The recurring operation must be scheduled again although it is already active. */
  reschedule: 1 << 8,
} as const;

/** The task of the pseudo-action for `clone-min` is this, and the id of the constraint. */
export const CLONE_MIN_TASK = 'clone-one-or-more:';

/** Condition that the cluster must meet before an action may run. */
export type Needs = 'nothing' | 'quorum' | 'fencing';

/** The response to a failed operation (`on-fail`). See `failure-strategy.ts` for the order of severity. */
export type OnFail =
  | 'ignore'
  | 'restart'
  | 'reset-remote'
  | 'restart-container'
  | 'demote'
  | 'stop'
  | 'ban'
  | 'block'
  | 'standby'
  | 'fence';

const NO_META: ReadonlyMap<string, string> = new Map();

/** List length up to which a linear search is faster than an index. */
const LINEAR_SEARCH_LIMIT = 12;

const EMPTY_LIST: never[] = [];

/**
 * Appends an entry to a list. Short lists are reallocated at their exact size, because `push` reserves 17 slots and
 * there may be hundreds of thousands of actions with only one or two relations.
 */
function appended<T>(list: readonly T[], entry: T): T[] {
  switch (list.length) {
    case 0:
      return [entry];
    case 1:
      return [list[0] as T, entry];
    case 2:
      return [list[0] as T, list[1] as T, entry];
    default:
      (list as T[]).push(entry);
      return list as T[];
  }
}

const INTERNED_FLAG_LISTS = new Map<number, readonly number[]>();

/** Returns an interned one-element list of flags. Few combinations occur, and such lists are never mutated. */
function internedFlagList(flags: number): readonly number[] {
  let list = INTERNED_FLAG_LISTS.get(flags);
  if (list === undefined) {
    list = [flags];
    INTERNED_FLAG_LISTS.set(flags, list);
  }
  return list;
}

/** One input of an action: the `first` action and the ordering flags. */
export class Relation {
  readonly first: Action;
  flags: number;
  /** Change clock time at which the relation was last applied. Later changes require applying it again. */
  appliedAt = -1;
  constructor(first: Action, flags: number) {
    this.first = first;
    this.flags = flags;
  }
}

/** A logical clock that counts changes to action flags, so that unchanged state is not evaluated again. */
export interface ChangeClock {
  now: number;
}

/** One step that the cluster may take. Many are created, but only required, runnable ones enter the graph. */
export class Action {
  readonly id: number;
  readonly resource: ResourceInstance | undefined;
  /** The action's resource if that is a group, clone or bundle, else undefined. */
  readonly collection: ResourceInstance | undefined;
  node: NodeInstance | undefined;
  /** `start`, `stop`, `monitor`, ... or the name of a pseudo-action (`running`, `load_stopped_n1`). */
  task: string;
  /** Operation key: `RSC_TASK_INTERVALMS`; for cluster actions any unique name. */
  key: string;
  #ownFlags: number;
  readonly #clock: ChangeClock;
  /** Change clock time at which the flags last changed. */
  changedAt = 0;
  intervalMs = 0;
  /** Why the action is required or unrunnable. The first recorded reason wins. */
  reason: string | undefined = undefined;
  /** The unrunnable action that `reason` names. */
  blocker: Action | undefined = undefined;
  /** Allocated on first use, because most actions stay optional and never need meta attributes. */
  #ownMeta: ReadonlyMap<string, string> | undefined = undefined;
  #metaShared = false;
  #ownExtra: Map<string, string> | undefined = undefined;
  needs: Needs = 'nothing';
  /** Minimum priority of the action's synapse in the graph. */
  priority = 0;
  /** The `notify_*` variables passed to the agent, for clones with `notify=true`. */
  notification: Map<string, string> | undefined = undefined;
  config: OperationConfig | undefined = undefined;
  /** The action's inputs, in creation order. */
  before: readonly Relation[] = EMPTY_LIST;
  /** Actions that wait for this one, in creation order. */
  after: readonly Action[] = EMPTY_LIST;
  /** Ordering flags, parallel to `after`. If an action occurs several times, its first entry holds all flags. */
  #afterFlags: readonly number[] = EMPTY_LIST;
  /** Index of each action's first entry in `after`. Built once the list is too long for a linear search. */
  #afterIndex: Map<Action, number> | undefined = undefined;
  /** For `minRunnable`: the number of runnable inputs required, and the number found. */
  requiredRunnableBefore = 0;
  runnableBefore = 0;
  /** For a cancel action, the name of the recurring operation to cancel. */
  cancelTask: string | undefined = undefined;
  /** The list `[this]`, shared as `after` by all actions whose only successor is this one. */
  #singletonList: readonly Action[] | undefined = undefined;
  /** Number of the last graph traversal (`ClusterState.walk`) that visited this action. */
  lastWalk = 0;

  constructor(init: {
    id: number;
    resource: ResourceInstance | undefined;
    node: NodeInstance | undefined;
    task: string;
    key: string;
    flags: number;
    clock: ChangeClock;
  }) {
    this.#clock = init.clock;
    this.id = init.id;
    this.resource = init.resource;
    this.collection = init.resource?.isPrimitive ? undefined : init.resource;
    this.node = init.node;
    this.task = init.task;
    this.key = init.key;
    this.#ownFlags = init.flags;
  }

  get flags(): number {
    return this.#ownFlags;
  }

  set flags(flags: number) {
    const before = this.#ownFlags;
    if (flags === before) return;
    this.#ownFlags = flags;
    const now = ++this.#clock.now;
    this.changedAt = now;
    for (let each = this.resource; each !== undefined; each = each.parent) each.changedAt = now;
    this.resource?.parent?.childCache?.tallies.get(this.task)?.update(this, before, now);
  }

  /** The writable meta attributes of the operation. A shared map is copied first. */
  get meta(): Map<string, string> {
    if (this.#metaShared || this.#ownMeta === undefined) this.#ownMeta = new Map(this.#ownMeta);
    this.#metaShared = false;
    return this.#ownMeta as Map<string, string>;
  }

  /** The meta attributes of the operation, read-only. Unlike `meta`, this never allocates a map. */
  get readonlyMeta(): ReadonlyMap<string, string> {
    return this.#ownMeta ?? NO_META;
  }

  /** Extra parameters besides those of the resource. */
  get extra(): Map<string, string> {
    this.#ownExtra ??= new Map();
    return this.#ownExtra;
  }

  get hasMeta(): boolean {
    return this.#ownMeta !== undefined;
  }

  get hasExtra(): boolean {
    return this.#ownExtra !== undefined;
  }

  /** Uses a map of meta attributes that is shared with other actions, copying it on write. */
  shareMeta(meta: ReadonlyMap<string, string>): void {
    this.#ownMeta = meta;
    this.#metaShared = true;
  }

  /** Returns the combined flags of all orderings from this action to `then`, or undefined if there are none. */
  flagsTo(then: Action): number | undefined {
    const index = this.#indexInAfter(then);
    return index < 0 ? undefined : this.#afterFlags[index];
  }

  /** Makes `then` wait for this action. */
  precede(then: Action, flags: number): void {
    const index = this.#indexInAfter(then);
    if (this.after.length === 0) {
      then.#singletonList ??= [then];
      this.after = then.#singletonList;
      this.#afterFlags = internedFlagList(flags);
    } else {
      if (index < 0) this.#afterIndex?.set(then, this.after.length);
      const afterFlags = appended(this.#afterFlags, flags);
      if (index >= 0) afterFlags[index] = (afterFlags[index] as number) | flags;
      this.after = appended(this.after, then);
      this.#afterFlags = afterFlags;
    }
    then.before = appended(then.before, new Relation(this, flags));
  }

  #indexInAfter(then: Action): number {
    if (this.after.length < LINEAR_SEARCH_LIMIT) return this.after.indexOf(then);
    if (this.#afterIndex === undefined) {
      this.#afterIndex = new Map();
      for (let i = this.after.length - 1; i >= 0; i--) this.#afterIndex.set(this.after[i] as Action, i);
    }
    return this.#afterIndex.get(then) ?? -1;
  }

  is(flag: number): boolean {
    return (this.flags & flag) === flag;
  }
}
