import { type ActionGraph, type GraphAction, INFINITY_SCORE, type Synapse } from '@holdfast/model';
import { assert } from '@holdfast/ports';
import type { ActionDelays } from './action-delays.ts';
import { isProbe, RankedQueue } from './ranked-queue.ts';
import { executingNode, type InFlightCounts, Throttle, type ThrottleLimits } from './throttle.ts';
import { TransitionLifecycle, type TransitionPhase } from './transition-lifecycle.ts';

/** The execution state of an action in the transition graph. */
export type ActionState = 'waiting' | 'inFlight' | 'done' | 'failed';

interface Entry {
  readonly synapse: Synapse;
  /** Number of inputs that have not completed yet. */
  missing: number;
  state: ActionState;
  deadlineMs: number;
  /** Whether this action or one of its predecessors has failed. */
  afterFailure: boolean;
  /** Whether one of its predecessors has changed the state of a resource. */
  afterChange: boolean;
  /** When its `start-delay` ends. Undefined until its inputs are complete. */
  dueMs: number | undefined;
  /** Priority among the actions throttled by a node's action limit; lower ranks start first. */
  rank: number;
}

/** A transition graph and the limits on its execution. */
export interface GraphWalkerOptions {
  readonly graph: ActionGraph;
  readonly limits: ThrottleLimits;
  /** Counters shared by concurrent transitions, so that the limits apply to their sum. @default not shared */
  readonly counts?: InFlightCounts;
  /** The waits for `start-delay`, shared by successive transitions. @default no action waits */
  readonly delays?: ActionDelays;
  /** Allowance for the network round trip, added to each action's timeout (`cluster-delay`). Milliseconds. */
  readonly clusterDelayMs: number;
  /** Timeout for actions that do not specify one. Milliseconds. */
  readonly defaultTimeoutMs: number;
}

const NEVER = Number.POSITIVE_INFINITY;
const OBSERVING: ReadonlySet<string> = new Set(['monitor', 'notify', 'cancel']);

/**
 * Executes a transition graph: returns the actions that can start, accepts their results, and detects when the
 * transition has finished. It does no I/O and reads no clock. Pseudo actions complete inside `next`.
 *
 * A failed or timed-out action blocks its successors, except for post-notifications. Those must still be sent: demoting
 * a crashed primary fails, yet replicas of some databases apply the data they have received only when notified of the
 * demotion. The caller decides whether to `abort`.
 */
export class GraphWalker {
  readonly #entries = new Map<number, Entry>();
  readonly #successors = new Map<number, Entry[]>();
  readonly #throttle: Throttle;
  readonly #options: GraphWalkerOptions;
  readonly #lifecycle = new TransitionLifecycle();
  /** Actions whose inputs are complete, excluding those in `#parked`. */
  #ready: Entry[] = [];
  /**
   * Ready actions that only a node's action limit holds back, by node. They are kept out of `#ready` because rescanning
   * a thousand probes per node after every result would take all of the leader's CPU time.
   */
  readonly #parked = new Map<string, RankedQueue<Entry>>();
  /** Ready actions that wait for their `start-delay`. They count against no limit. */
  #delayed: Entry[] = [];
  readonly #inFlight = new Set<Entry>();
  /** The probes of each node, less some that have finished. */
  readonly #probes: Map<string | undefined, Entry[]>;
  #abortPriority = Number.NEGATIVE_INFINITY;
  /** Selects the actions that may still start after the transition was aborted. */
  #isAbortExempt: ((action: GraphAction) => boolean) | undefined;
  #finished = 0;
  #failures = 0;
  /** Resource id -> node -> number of stop actions in flight. */
  readonly #stopping = new Map<string, Map<string, number>>();

  /** @throws AssertionFailure if the graph has an unknown input or a duplicate action */
  constructor(options: GraphWalkerOptions) {
    this.#options = options;
    this.#throttle = new Throttle(options.limits, options.counts);
    for (const synapse of options.graph.synapses) {
      const { id } = synapse.action;
      assert(!this.#entries.has(id), 'an action must appear only once in a graph', { id });
      this.#entries.set(id, {
        synapse,
        missing: 0,
        state: 'waiting',
        deadlineMs: NEVER,
        afterFailure: false,
        afterChange: false,
        dueMs: undefined,
        rank: 0,
      });
    }
    for (const entry of this.#entries.values()) this.#link(entry);
    for (const entry of this.#entries.values()) entry.rank = this.#rankOf(entry.synapse.action);
    this.#ready.sort((left, right) => left.rank - right.rank);
    const probes = this.#entries.values().filter(({ synapse }) => isProbe(synapse.action));
    this.#probes = Map.groupBy(probes, ({ synapse }) => executingNode(synapse.action));
  }

  get phase(): TransitionPhase {
    return this.#lifecycle.phase;
  }

  get ended(): boolean {
    return this.#lifecycle.ended;
  }

  get doneCount(): number {
    return this.#finished;
  }

  get failedCount(): number {
    return this.#failures;
  }

  get size(): number {
    return this.#entries.size;
  }

  stateOf(id: number): ActionState | undefined {
    return this.#entries.get(id)?.state;
  }

  action(id: number): GraphAction | undefined {
    return this.#entries.get(id)?.synapse.action;
  }

  actions(): GraphAction[] {
    return [...this.#entries.values()].map(({ synapse }) => synapse.action);
  }

  /** Returns the actions that wait or are in flight. */
  openActions(): GraphAction[] {
    return [...this.#entries.values()].flatMap(({ state, synapse }) =>
      state === 'waiting' || state === 'inFlight' ? synapse.action : [],
    );
  }

  /** Returns whether any waiting or in-flight action satisfies `matches`. */
  hasOpen(matches: (action: GraphAction) => boolean): boolean {
    for (const { state, synapse } of this.#entries.values()) {
      if ((state === 'waiting' || state === 'inFlight') && matches(synapse.action)) return true;
    }
    return false;
  }

  /** Returns whether a probe on a node waits or is in flight. It is asked after each result, and so scans nothing. */
  hasOpenProbe(node: string): boolean {
    const probes = this.#probes.get(node) ?? [];
    while (['done', 'failed'].includes(probes.at(-1)?.state ?? '')) probes.pop();
    return probes.length > 0;
  }

  failedActions(): GraphAction[] {
    if (this.failedCount === 0) return [];
    return [...this.#entries.values()].flatMap(({ state, synapse }) =>
      state === 'failed' ? synapse.action : [],
    );
  }

  /** Returns the in-flight actions in dispatch order. */
  inFlightActions(): GraphAction[] {
    return [...this.#inFlight].map((entry) => entry.synapse.action);
  }

  /** Returns the actions that only wait for their `start-delay`. */
  delayedActions(): GraphAction[] {
    return this.#delayed.map((entry) => entry.synapse.action);
  }

  /**
   * Maps each waiting action to an in-flight or delayed action that blocks it, directly or transitively. A delayed
   * action is mapped to itself.
   */
  blockedActions(): Map<GraphAction, GraphAction> {
    const found = new Map(this.delayedActions().map((action) => [action, action]));
    for (const { synapse } of [...this.#inFlight, ...this.#delayed]) {
      const open = [...(this.#successors.get(synapse.action.id) ?? [])];
      for (let entry = open.pop(); entry !== undefined; entry = open.pop()) {
        const { action } = entry.synapse;
        if (entry.state !== 'waiting' || found.has(action)) continue;
        found.set(action, synapse.action);
        open.push(...(this.#successors.get(action.id) ?? []));
      }
    }
    return found;
  }

  /** Returns the actions that can start now and marks them in flight. Each needs a call to `complete`. */
  next(nowMs: number): GraphAction[] {
    const started: GraphAction[] = [];
    if (this.#delayed.length > 0) this.#ready = [...this.#delayed.splice(0), ...this.#ready];
    this.#startParked(nowMs, started);
    let progress = true;
    while (progress && !this.ended) {
      progress = false;
      const candidates = this.#ready;
      this.#ready = [];
      for (const entry of candidates) {
        if (this.#delay(entry, nowMs)) continue;
        if (!this.#mayStart(entry)) {
          this.#defer(entry);
        } else if (entry.synapse.action.kind === 'pseudo') {
          this.#finish(entry);
          progress = true;
        } else {
          this.#start(entry, nowMs);
          started.push(entry.synapse.action);
        }
      }
    }
    this.#updatePhase();
    return started;
  }

  /** Records the result of an in-flight action. Returns false for a late or duplicate result. */
  complete(id: number, success: boolean): boolean {
    const entry = this.#entries.get(id);
    if (entry?.state !== 'inFlight') return false;
    this.#leaveFlight(entry);
    this.#options.delays?.finished(entry.synapse.action);
    if (success) {
      this.#finish(entry);
    } else {
      entry.state = 'failed';
      entry.afterFailure = true;
      this.#failures++;
      this.#release(entry);
    }
    this.#updatePhase();
    return true;
  }

  /** Requeues a dispatched action that did not start, so that `next` can return it again. */
  requeue(id: number): void {
    const entry = this.#entries.get(id);
    if (entry?.state !== 'inFlight') return;
    this.#leaveFlight(entry);
    entry.state = 'waiting';
    this.#ready.push(entry);
    this.#updatePhase();
  }

  /**
   * Aborts the transition. In-flight actions may finish, but only synapses of at least `priority` still start. By
   * default these are the post-notifications, which are the only way many agents learn of a promotion.
   */
  abort(priority = INFINITY_SCORE): void {
    this.#isAbortExempt = undefined;
    this.#abortPriority = Math.max(this.#abortPriority, priority);
    this.#lifecycle.send('abort');
    this.#unpark();
    this.#updatePhase();
  }

  /** Aborts the transition but still starts the actions that `isExempt` selects, unless `abort` follows. */
  abortExcept(isExempt: (action: GraphAction) => boolean): void {
    if (this.phase !== 'running') return;
    this.#isAbortExempt = isExempt;
    this.#abortPriority = INFINITY_SCORE;
    this.#lifecycle.send('abort');
    this.#unpark();
    this.#updatePhase();
  }

  /** Fails the in-flight actions that have timed out, and returns them. */
  expire(nowMs: number): GraphAction[] {
    const late = [...this.#inFlight].filter((entry) => entry.deadlineMs <= nowMs);
    for (const entry of late) this.complete(entry.synapse.action.id, false);
    return late.map((entry) => entry.synapse.action);
  }

  nextDeadlineMs(): number {
    let deadlineMs = NEVER;
    for (const entry of this.#inFlight) deadlineMs = Math.min(deadlineMs, entry.deadlineMs);
    for (const { dueMs = NEVER } of this.#delayed) deadlineMs = Math.min(deadlineMs, dueMs);
    return deadlineMs;
  }

  #link(entry: Entry): void {
    for (const input of entry.synapse.inputs) {
      assert(this.#entries.has(input), 'every input of a graph must have a synapse', { input });
      const list = this.#successors.get(input) ?? [];
      list.push(entry);
      this.#successors.set(input, list);
      entry.missing++;
    }
    if (entry.missing === 0) this.#ready.push(entry);
  }

  /**
   * Gives the first rank to probes that other actions depend on. After a node rejoins or a large change, a thousand
   * probes take a while, and starts on other nodes should not wait for unrelated probes. Starts are not ranked first:
   * they must wait until all probes on their node are recorded (rule 6), and would starve those probes.
   */
  #rankOf(action: GraphAction): number {
    return isProbe(action) && this.#successors.has(action.id) ? 0 : 1;
  }

  #startParked(nowMs: number, started: GraphAction[]): void {
    const ready = this.#ready;
    this.#ready = [];
    for (const entry of ready) {
      if (this.#delay(entry, nowMs)) continue;
      const { action } = entry.synapse;
      // A node's action limit applies only to resource actions; fencing never waits and pseudo actions run on no node.
      const line = action.kind === 'resource' ? this.#parked.get(executingNode(action)) : undefined;
      (line ?? this.#ready).push(entry);
    }
    for (const [node, queue] of this.#parked) {
      while (queue.length > 0 && !this.#throttle.isFull(node)) {
        const entry = queue.shift();
        if (entry === undefined) break;
        if (this.#mayStart(entry)) {
          this.#start(entry, nowMs);
          started.push(entry.synapse.action);
        } else this.#ready.push(entry);
      }
      if (queue.length === 0) this.#parked.delete(node);
    }
  }

  /** Holds a ready action back, and returns true, until its `start-delay` has passed. */
  #delay(entry: Entry, nowMs: number): boolean {
    const { synapse, afterChange } = entry;
    if (this.phase === 'draining' && !this.#survivesAbort(synapse)) return false;
    entry.dueMs ??= this.#options.delays?.dueMs(synapse.action, nowMs, afterChange) ?? nowMs;
    if (entry.dueMs <= nowMs) return false;
    this.#delayed.push(entry);
    return true;
  }

  /** Queues an action that cannot start yet, or drops it if the abort means that it never will. */
  #defer(entry: Entry): void {
    const { synapse } = entry;
    if (this.phase === 'draining' && !this.#survivesAbort(synapse)) return;
    const node = executingNode(synapse.action);
    if (synapse.action.kind !== 'resource' || !this.#throttle.isFull(node)) {
      this.#ready.push(entry);
      return;
    }
    const queue = this.#parked.get(node) ?? new RankedQueue<Entry>();
    queue.push(entry);
    this.#parked.set(node, queue);
  }

  /** Moves all parked actions back to the ready list, because an abort changes which of them may start. */
  #unpark(): void {
    this.#ready = [...[...this.#parked.values()].flatMap((line) => line.all()), ...this.#ready];
    this.#parked.clear();
    this.#delayed = this.#delayed.filter(({ synapse }) => this.#survivesAbort(synapse));
  }

  #mayStart(entry: Entry): boolean {
    return this.#isDue(entry) && this.#throttle.admits(entry.synapse.action);
  }

  /** Returns whether a ready action may start, disregarding the throttle limits. */
  #isDue({ synapse }: Entry): boolean {
    if (this.phase === 'draining' && !this.#survivesAbort(synapse)) return false;
    return !this.#startsBeforeStop(synapse.action);
  }

  #survivesAbort({ priority = 0, action }: Synapse): boolean {
    return priority >= this.#abortPriority || this.#isAbortExempt?.(action) === true;
  }

  /** Returns whether a start would overtake a stop of its instance on another node, which S7 forbids. */
  #startsBeforeStop(action: GraphAction): boolean {
    if (action.operation !== 'start' || !action.resource) return false;
    const nodes = this.#stopping.get(instanceOf(action));
    if (!nodes) return false;
    for (const [node, count] of nodes) if (count > 0 && node !== executingNode(action)) return true;
    return false;
  }

  #start(entry: Entry, nowMs: number): void {
    const { action } = entry.synapse;
    const timeoutMs = Number(action.attributes.CRM_meta_timeout ?? this.#options.defaultTimeoutMs);
    entry.state = 'inFlight';
    entry.deadlineMs =
      nowMs +
      this.#options.clusterDelayMs +
      (Number.isFinite(timeoutMs) ? timeoutMs : this.#options.defaultTimeoutMs);
    this.#inFlight.add(entry);
    this.#throttle.begin(action);
    this.#countStop(action, 1);
  }

  #leaveFlight(entry: Entry): void {
    this.#inFlight.delete(entry);
    entry.deadlineMs = NEVER;
    this.#throttle.end(entry.synapse.action);
    this.#countStop(entry.synapse.action, -1);
  }

  #countStop(action: GraphAction, by: number): void {
    if (action.operation !== 'stop' || !action.resource) return;
    const key = instanceOf(action);
    const nodes = this.#stopping.get(key) ?? new Map<string, number>();
    nodes.set(executingNode(action), (nodes.get(executingNode(action)) ?? 0) + by);
    this.#stopping.set(key, nodes);
  }

  #finish(entry: Entry): void {
    entry.state = 'done';
    this.#finished++;
    this.#release(entry);
  }

  #release({ synapse, afterFailure, afterChange }: Entry): void {
    const isChange = synapse.action.kind !== 'pseudo' && !OBSERVING.has(synapse.action.operation);
    for (const successor of this.#successors.get(synapse.action.id) ?? []) {
      if (afterFailure && !isPostNotification(successor.synapse)) continue;
      successor.afterFailure ||= afterFailure;
      successor.afterChange ||= afterChange || isChange;
      successor.missing--;
      if (successor.missing === 0 && successor.state === 'waiting') this.#ready.push(successor);
    }
  }

  #updatePhase(): void {
    if (this.#inFlight.size > 0 || this.#delayed.length > 0 || this.ended) return;
    if (this.#finished === this.#entries.size) {
      this.#lifecycle.send('finished');
    } else if (this.#parked.size === 0 && !this.#ready.some((entry) => this.#isDue(entry))) {
      this.#lifecycle.send('stuck');
    }
  }
}

/** Returns whether a synapse is a post-notification or a pseudo action that leads to one. */
function isPostNotification({ priority = 0, action }: Synapse): boolean {
  return priority >= INFINITY_SCORE && (action.kind === 'pseudo' || action.operation === 'notify');
}

function instanceOf(action: GraphAction): string {
  return action.resource?.longId ?? action.resource?.id ?? '';
}
