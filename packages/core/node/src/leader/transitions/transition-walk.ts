import type { GraphAction } from '@holdfast/model';
import { type PolicyAnswer, promotesAgain, type TransitionOutcome } from '@holdfast/planning';
import type { CommandResult } from '@holdfast/protocol';
import { executingNode, GraphWalker, isProbe } from '@holdfast/transition';
import type { Uses } from '../../node-context.ts';
import type { TransitionFencing } from '../fencing/transition-fencing.ts';
import { ActionDispatcher, type DispatchParts } from '../ownership/action-dispatcher.ts';
import type { ActiveTransition } from './active-transitions.ts';

type Context = Uses<
  'options' | 'timing' | 'timers' | 'outbox' | 'replica' | 'membership' | 'stalledReports' | 'nowMs'
>;

/** The leader components that execute a transition. */
export interface WalkParts extends DispatchParts {
  readonly planned: TransitionFencing;
}

/** Probe exit codes that give a definite state: running, not running, promoted. */
const CONCLUSIVE_CODES: ReadonlySet<number> = new Set([0, 7, 8]);

/**
 * Actions that are not progress, because every transition may repeat them: a cancelled monitor keeps its failure
 * record, a resource keeps its history while an operation of it hangs, and a notification precedes every attempt.
 */
const REPEATABLE: ReadonlySet<string> = new Set(['cancel', 'notify', 'delete']);

/** Maximum number of started instances that are logged at the end of a transition. */
const MAX_LOGGED_STARTS = 200;

/** Executes one transition: sends each action to its node as soon as it may run, and records the results. */
export class TransitionWalk implements ActiveTransition {
  readonly number: number;
  readonly walker: GraphWalker;
  readonly #context: Context;
  readonly #parts: WalkParts;
  readonly #dispatcher: ActionDispatcher;
  readonly #startedAtMs: number;
  readonly #promotesAgain: boolean;
  readonly #started = new Set<string>();
  #progress = 0;
  /** Whether it has waited for a delay or delivered a notification. The next transition repeats neither. */
  #hasPrepared = false;

  constructor(context: Context, parts: WalkParts, plan: { number: number; graph: PolicyAnswer['graph'] }) {
    const { number, graph } = plan;
    const { replica, options } = context;
    const { facts } = replica;
    const perNode = facts.value('node-action-limit');
    this.#context = context;
    this.#parts = parts;
    this.number = number;
    this.#startedAtMs = context.nowMs;
    this.#promotesAgain = promotesAgain(graph);
    this.#dispatcher = new ActionDispatcher(context, number, parts);
    parts.ownership.previous.observe(graph);
    this.walker = new GraphWalker({
      graph,
      limits: {
        batchLimit: Number(graph.header['batch-limit'] ?? 0) || 0,
        migrationLimit: Number(graph.header['migration-limit'] ?? 0) || 0,
        nodeActionLimit: (node) => perNode || 2 * (parts.reports.get(node)?.cores ?? options.cores),
      },
      counts: parts.current.counts,
      delays: parts.current.delays,
      clusterDelayMs: facts.value('cluster-delay'),
      defaultTimeoutMs: 20_000,
    });
  }

  advance(): void {
    const { walker } = this;
    this.#dispatcher.commands.advance();
    if (walker.ended) return;
    const { nowMs, timers } = this.#context;
    timers.follow('transition', walker);
    if (walker.nextDeadlineMs() <= nowMs) this.#expire();
    const forMembers = this.#nextActions().filter(
      (action) => action.kind !== 'cluster' || !this.#clusterAction(action),
    );
    this.#dispatcher.dispatch(walker, forMembers);
    this.#hasPrepared ||= walker.delayedActions().length > 0;
  }

  /** Returns the actions that can start. A notification that an aborted transition has delivered completes at once. */
  #nextActions(): GraphAction[] {
    const { notifications } = this.#parts.current;
    const actions: GraphAction[] = [];
    for (let hasSkipped = true; hasSkipped;) {
      hasSkipped = false;
      for (const next of this.walker.next(this.#context.nowMs)) {
        if (notifications.has(next)) hasSkipped = this.walker.complete(next.id, true);
        else actions.push(next);
      }
    }
    return actions;
  }

  received(from: string, actions: readonly number[]): void {
    this.#dispatcher.commands.received(from, this.number, actions);
  }

  result(from: string, result: CommandResult): void {
    const { walker } = this;
    const { schedule } = this.#parts;
    const action = walker.action(result.action);
    if (!action || executingNode(action) !== from) return;
    this.#dispatcher.commands.settle(result.action);
    const done = result.outcome === 'done';
    const isConclusiveProbe =
      isProbe(action) && result.outcome !== 'refused' && CONCLUSIVE_CODES.has(result.rcCode);
    if ((done && !REPEATABLE.has(action.operation)) || isConclusiveProbe) this.#progress++;
    if (action.operation === 'start' && action.resource && result.outcome !== 'refused')
      this.#started.add(action.resource.id);
    const isNew = walker.complete(result.action, done);
    if (isNew && done && action.operation === 'notify') {
      this.#parts.current.notifications.add(action);
      this.#hasPrepared = true;
    }
    if (done) return;
    const text = `${action.operationKey} on ${from}: ${result.outcome} (${result.reason ?? result.rcCode})`;
    if (isConclusiveProbe) schedule.unexpectedProbeResult(text);
    else schedule.invalidate(text, 'operation');
  }

  openOn(member: string): readonly number[] {
    return this.#dispatcher.commands.openOn(member);
  }

  memberGone(member: string): void {
    for (const id of this.openOn(member)) {
      this.#dispatcher.commands.settle(id);
      this.walker.complete(id, false);
    }
  }

  /** Finishes the transition: records which nodes are now probed, and returns the outcome. */
  conclude(): TransitionOutcome {
    const { size, phase, doneCount: done, failedCount: failed } = this.walker;
    this.#parts.survey.review(this.walker);
    const transition = this.#parts.current.idOf(this.number);
    if (size > 0)
      this.#context.outbox.log('info', 'transition-ended', `transition ${transition}: ${phase}`, {
        transition,
        phase,
        done,
        failed,
        tookMs: this.#context.nowMs - this.#startedAtMs,
        started: [...this.#started].slice(0, MAX_LOGGED_STARTS),
      });
    if (this.#promotesAgain && phase === 'complete')
      this.#parts.schedule.invalidate('an instance was promoted again', 'operation');
    // A transition that was aborted during its preparations is no reason for a backoff.
    const progress = this.#progress + (this.#hasPrepared && failed === 0 ? 1 : 0);
    return { complete: phase === 'complete', hadActions: size > 0, progress };
  }

  #expire(): void {
    const { current, schedule } = this.#parts;
    for (const action of this.walker.expire(this.#context.nowMs)) {
      const node = executingNode(action);
      this.#dispatcher.commands.settle(action.id);
      schedule.invalidate(`timed out waiting for ${action.operationKey} on ${node}`);
      // A command that was delayed in transit must not take effect later.
      current.barrier(node);
    }
  }

  /** Returns true if the leader handles the action itself, false if it must be sent to a node. */
  #clusterAction(action: GraphAction): boolean {
    const { current, planned } = this.#parts;
    const complete = (success: boolean) => {
      if (current.find(this.number) !== this) return;
      if (success) this.#progress++;
      this.walker.complete(action.id, success);
    };
    if (action.operation === 'stonith') {
      planned.execute(action, complete);
      return true;
    }
    if (action.operation === 'clear_failcount' || action.operation === 'lrm_delete') return false;
    // Other cluster actions, such as a node's shutdown, are no-ops. They recur in every transition, so are not
    // progress.
    this.walker.complete(action.id, true);
    return true;
  }
}
