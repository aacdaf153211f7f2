import type { Log, ReadOnlyNode } from '@holdfast/cluster-state';
import type { Configuration } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { CauseType } from '@holdfast/protocol';
import { type GraphWalker, isProbe } from '@holdfast/transition';
import type { PolicyAnswer } from '../answer/policy-answer.ts';
import { reachOf } from './change-reach.ts';
import { hasSamePlacement } from './placement-attributes.ts';

type Walker = Pick<GraphWalker, 'phase' | 'abort' | 'abortExcept' | 'hasOpen'>;

/** The transitions in progress, which the schedule may abort. */
export interface RunningTransitions {
  readonly id: string;
  readonly walks: readonly { readonly walker: Walker }[];
  /** The starts that the start gate has refused. */
  readonly refused: { clear(): void };
}

const MAX_CAUSES = 8;

/** Records which events caused each transition, so that it can be explained later. */
class TransitionCauses {
  #pending = new Map<string, CauseType>();
  #hasStarted = true;
  /** The texts and types of the causes of the newest transition, oldest first. */
  newest: ReadonlyMap<string, CauseType> = new Map();

  note(cause: string, type: CauseType): void {
    if (this.#pending.size < MAX_CAUSES) this.#pending.set(cause, type);
  }

  /** Assigns the pending events to the transition being computed. Keeps the causes of one that never started. */
  planning(): void {
    const before = this.#hasStarted ? [] : this.newest;
    this.newest = new Map([...new Map([...before, ...this.#pending])].slice(0, MAX_CAUSES));
    this.#pending = new Map();
    this.#hasStarted = false;
  }

  started(): void {
    this.#hasStarted = true;
  }
}

export interface TransitionOutcome {
  /** Whether all actions were completed. */
  readonly complete: boolean;
  readonly hadActions: boolean;
  /** Number of actions that changed something. */
  readonly progress: number;
}

const BACK_OFF_MS = 100;
const BACK_OFF_MAX_MS = 5000;
/** Minimum interval between transitions that are caused only by configuration changes, in milliseconds. */
const MIN_INTERVAL_MS = 100;
/** Time that running transitions get to finish before a lookahead, in milliseconds. Doubles with each lookahead. */
const LOOKAHEAD_DELAY_MS = 100;
const LOOKAHEAD_DELAY_MAX_MS = 5000;

/**
 * Decides when the policy engine runs next. A transition is computed as soon as something has changed and none is in
 * progress. If an aborted transition is slow to finish, a lookahead computes the actions that need not wait for it.
 */
export class TransitionSchedule {
  readonly causes = new TransitionCauses();
  readonly #context: ReadOnlyNode;
  readonly #current: RunningTransitions;
  readonly #log: Log;
  #outdated = true;
  /** Whether a pending change must be acted on at once. */
  #urgent = true;
  #notBeforeMs = 0;
  #computedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether the last computed transition was discarded as stale. */
  #discarded = false;
  #runsWithoutProgress = 0;
  /** Whether all changes since the last transition are probe results. */
  #onlyProbes = false;
  #recheckAtMs = NEVER;
  #lookaheadAtMs = NEVER;
  #lookaheadDelayMs = LOOKAHEAD_DELAY_MS;

  constructor(context: ReadOnlyNode, current: RunningTransitions, log: Log) {
    this.#log = log;
    this.#context = context;
    this.#current = current;
  }

  /** Whether something has changed that no transition reflects yet. */
  get isOutdated(): boolean {
    return this.#outdated;
  }

  /** Records a change, aborts the transitions in progress, and requests a new one. */
  invalidate(reason: string, type: CauseType = 'other'): void {
    this.#note(reason, type);
    this.#onlyProbes = false;
    for (const { walker } of this.#current.walks) this.#abort(walker, reason);
  }

  #abort(walker: Walker, reason: string): void {
    this.#logAbort(walker, reason);
    walker.abort();
  }

  #logAbort({ phase }: Walker, reason: string): void {
    // A transition has just stopped if its last action in flight has failed.
    if (phase === 'running' || phase === 'stopped')
      this.#log('debug', 'transition-aborted', reason, { transition: this.#current.id });
  }

  /** Handles an unexpected probe result. The remaining probes continue, so that all results are evaluated together. */
  unexpectedProbeResult(reason: string): void {
    if (!this.#outdated) this.#onlyProbes = true;
    this.#note(reason, 'operation');
    for (const { walker } of this.#current.walks) {
      this.#logAbort(walker, reason);
      walker.abortExcept(isProbe);
    }
  }

  #note(reason: string, type: CauseType): void {
    this.#outdated = true;
    this.#urgent = true;
    this.causes.note(reason, type);
    if (this.#current.walks.length > 0) this.scheduleLookahead();
  }

  /**
   * Handles a configuration change. Changes in quick succession are batched into one transition. A transition goes on
   * if the change can affect none of its remaining actions.
   */
  reconfigured(before: Configuration | undefined, after: Configuration): void {
    if (before && hasSamePlacement(before, after)) return;
    const reason = 'the configuration changed';
    const urgent = this.#urgent;
    this.#allowRetries();
    this.#note(reason, 'configuration');
    this.#urgent = urgent;
    this.#onlyProbes = false;
    const { walks } = this.#current;
    const reach =
      before && walks.length > 0 ? reachOf(before, after, this.#context.replica.facts) : undefined;
    for (const { walker } of walks)
      if (!reach || walker.phase !== 'running' || walker.hasOpen(reach)) this.#abort(walker, reason);
  }

  /**
   * Aborts the transitions that still run, because there is other work. That must not wait for their end, and nodes
   * refuse their commands once a newer transition has begun (rule 7).
   */
  makeWay(): void {
    for (const { walker } of this.#current.walks) {
      if (walker.phase !== 'running') continue;
      this.#abort(walker, 'other resources need a transition');
      this.scheduleLookahead();
    }
  }

  /** Like `invalidate`, but also resets the backoff, so that failed actions may be retried at once. */
  invalidateAndRetry(reason: string, type?: CauseType): void {
    this.#allowRetries();
    this.invalidate(reason, type);
  }

  #allowRetries(): void {
    this.#runsWithoutProgress = 0;
    this.#notBeforeMs = 0;
    this.#current.refused.clear();
  }

  /** Handles the loss or fencing of a node. Its recovery does not wait for the operations in flight. */
  nodeFailed(reason: string): void {
    this.invalidateAndRetry(reason, 'membership');
    if (this.#current.walks.length > 0) this.#lookaheadAtMs = this.#context.nowMs;
  }

  /** Records that an action cannot be tried again before `atMs`. The rest of its transition goes on until then. */
  postponed(reason: string, atMs: number): void {
    this.causes.note(reason, 'other');
    this.#recheckAtMs = Math.min(this.#recheckAtMs, atMs);
  }

  /** Requests a new transition when the recheck timer expires, because time-based conditions may have changed. */
  advance(): void {
    if (this.#context.nowMs < this.#recheckAtMs) return;
    // Fire only once. The next transition sets the timer again.
    this.#recheckAtMs = NEVER;
    this.invalidate('the recheck timer expired', 'timer');
  }

  get isTransitionDue(): boolean {
    return this.#context.nowMs >= this.#transitionDueMs();
  }

  /** @param waiting true if no transition is being computed or executed, so that only time delays the next one */
  nextDeadlineMs(waiting: boolean): number {
    const { nowMs } = this.#context;
    const dueMs = this.#outdated && waiting ? this.#transitionDueMs() : NEVER;
    return Math.min(
      this.#recheckAtMs,
      this.isLookaheadDue ? NEVER : this.#lookaheadAtMs,
      // A transition that is already due waits only for missing reports, which need no timer.
      dueMs > nowMs ? dueMs : NEVER,
    );
  }

  #transitionDueMs(): number {
    return this.#urgent
      ? this.#notBeforeMs
      : Math.max(this.#notBeforeMs, this.#computedAtMs + MIN_INTERVAL_MS);
  }

  /** Records that the computation of a transition has started. */
  planning(): void {
    this.#outdated = false;
    this.#urgent = false;
    this.causes.planning();
    this.#computedAtMs = this.#context.nowMs;
  }

  /** Records that the policy engine failed, and backs off before the next attempt. */
  failed(): void {
    this.#outdated = true;
    this.#notBeforeMs = this.#context.nowMs + BACK_OFF_MAX_MS;
  }

  /**
   * Returns true if the transition just computed is stale and must be discarded. Non-urgent changes discard at most
   * every second one, so that a stream of them cannot block all progress.
   */
  discards(): boolean {
    this.#discarded = this.#outdated && (this.#urgent || !this.#discarded);
    return this.#discarded;
  }

  /** Records that a transition has started, and sets the recheck timer. */
  started({ graph }: PolicyAnswer): void {
    const { nowMs, wallMs, replica } = this.#context;
    this.causes.started();
    this.#recheckAtMs = nowMs + replica.facts.value('cluster-recheck-interval');
    const byMs = Number(graph.header['recheck-by'] ?? Number.NaN) * 1000;
    if (Number.isFinite(byMs))
      this.#recheckAtMs = Math.min(this.#recheckAtMs, nowMs + Math.max(1000, byMs - wallMs));
  }

  /** Handles a finished transition. `isProvisional`: whether its success can allow further actions. */
  finished({ complete, hadActions, progress }: TransitionOutcome, isProvisional: boolean): void {
    if (complete && isProvisional && progress > 0) {
      this.#outdated = true;
      this.causes.note('the previous transition has prepared further actions', 'operation');
    }
    if (this.#current.walks.length === 0) {
      this.#lookaheadAtMs = NEVER;
      this.#lookaheadDelayMs = LOOKAHEAD_DELAY_MS;
    } else if (this.#outdated) {
      // A recovery that is aborted at every step must not wait longer at each, merely because other work is slow.
      if (progress > 0) this.#lookaheadDelayMs = LOOKAHEAD_DELAY_MS;
      this.scheduleLookahead();
    }
    if (complete) {
      this.#runsWithoutProgress = 0;
      if (hadActions) this.#current.refused.clear();
      return;
    }
    this.#outdated = true;
    if (progress > 0) {
      this.#runsWithoutProgress = 0;
      return;
    }
    this.#runsWithoutProgress++;
    if (this.#runsWithoutProgress > 1) {
      const waitMs = Math.min(BACK_OFF_MAX_MS, BACK_OFF_MS * 2 ** (this.#runsWithoutProgress - 2));
      this.#notBeforeMs = this.#context.nowMs + waitMs;
    }
  }

  /** Schedules a lookahead, because something has changed while a transition is still in progress. */
  scheduleLookahead(): void {
    this.#lookaheadAtMs = Math.min(this.#lookaheadAtMs, this.#context.nowMs + this.#lookaheadDelayMs);
  }

  /** Whether it is time to compute what need not wait: fencing, and actions independent of those in flight. */
  get isLookaheadDue(): boolean {
    return this.#lookaheadAtMs <= this.#context.nowMs;
  }

  /** Whether something has changed since the last lookahead. */
  get hasPendingChanges(): boolean {
    return this.#lookaheadAtMs !== NEVER;
  }

  /** Whether only probe results have arrived and more probes are outstanding, so that a lookahead should wait. */
  get waitsForProbes(): boolean {
    return this.#onlyProbes && this.#current.walks.some(({ walker }) => walker.hasOpen(isProbe));
  }

  lookaheadStarted(): void {
    this.causes.planning();
    this.#lookaheadAtMs = NEVER;
    this.#lookaheadDelayMs = Math.min(LOOKAHEAD_DELAY_MAX_MS, this.#lookaheadDelayMs * 2);
  }
}
