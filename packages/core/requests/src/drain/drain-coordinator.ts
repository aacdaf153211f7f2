import { refusal } from '@holdfast/cluster-state';
import { authorshipOf, type DrainSources, type NodeContext, type Respond, readOnly } from '@holdfast/node';
import { dueEvent, nextDrain } from '@holdfast/operator-state';
import { NEVER } from '@holdfast/ports';
import type { ApiRequest, DrainAnswer, DrainRequest, StatusReport } from '@holdfast/protocol';
import type { Drain, DrainEvent } from '@holdfast/protocol/log';
import { consentError } from '@holdfast/replication';
import {
  type DrainView,
  drainView,
  heldGuest,
  LeaveForecast,
  obstacleToBegin,
  obstacleToComplete,
  obstacleToStart,
  StrandedServices,
  servicesOn,
  statusReport,
} from '@holdfast/status';
import { commitResponse } from '../commit-response.ts';

const CANCELLED = 'the drain was cancelled by an operator';
/** Interval at which a drain in progress is checked, in milliseconds. */
const CHECK_MS = 500;
/** How long a status serves all waiting clients, as it is slow to build in a large cluster. Milliseconds. */
const STATUS_MS = 200;
/** A client that has been silent for this long is gone. Milliseconds. */
const WAITER_MS = 5000;

/**
 * Serves the clients of `holdfast node drain`, and continues a drain whose client has died with its host. Waiting
 * clients poll and leave nothing in the log, so one that dies holds up nobody.
 */
export class DrainCoordinator {
  readonly forecast: LeaveForecast;
  readonly #context: NodeContext;
  readonly #sources: DrainSources;
  /** The client on each node that waits for the lock. */
  readonly #waiters = new Map<string, { readonly id: string; readonly heardMs: number }>();
  readonly #stranded = new StrandedServices();
  #status: { readonly report: StatusReport; readonly atMs: number; readonly index: number } | undefined;
  #plannedStandby: string | undefined;
  /** When the holder's client was last heard, or last unable to reach this leader. */
  #heardMs: number;
  /** When the holder's client last showed that it runs its command, or that it would take a free lock. */
  #polledMs = Number.NEGATIVE_INFINITY;
  #checkAtMs = 0;
  #isProposing = false;

  constructor(context: NodeContext, sources: DrainSources) {
    this.#context = context;
    this.#sources = sources;
    this.#heardMs = context.nowMs;
    this.forecast = new LeaveForecast(readOnly(context), sources.leader, sources.forecast);
  }

  /** Handles one step, once a majority has confirmed that this leader's state is current. */
  handle(request: Extract<ApiRequest, { kind: 'drain' }>, respond: Respond): void {
    const { replica, nowMs } = this.#context;
    replica.read((index) => {
      const node = request.from?.node ?? '';
      if (index === undefined) respond(refusal('NO_LEADER'));
      else if (!replica.state.members.has(node))
        respond(refusal('NO_SUCH_OBJECT', { kind: 'node', id: node }));
      else if (request.step === 'clear' && replica.state.drain.holder === null)
        this.#cancelWaiters(node, request, respond);
      else this.#step(node, request, respond);
    }, nowMs);
  }

  advance(): void {
    const { replica, nowMs, wallMs } = this.#context;
    this.#replanForStandby();
    this.forecast.advance();
    const drain = replica.state.drain.holder;
    if (drain === null || nowMs < this.nextDeadlineMs()) return;
    this.#checkAtMs = nowMs + CHECK_MS;
    const { id, node } = drain;
    const member = replica.state.members.get(node);
    const isAdmitted = member?.status === 'admitted';
    if (!isAdmitted || member?.leaving) this.#heardMs = nowMs;
    const report =
      member && isAdmitted ? this.#sources.leader.reports.current(node, member.incarnation) : undefined;
    const event = dueEvent(drain, {
      wallMs,
      isMember: member !== undefined,
      hasRebooted: (report?.bootSince ?? 0) > drain.incarnation,
      silentMs: nowMs - this.#heardMs,
      obstacle: this.#obstacleOf(drain),
      heldGuest: drain.phase === 'moving' ? heldGuest(node, this.#view(node)) : undefined,
      stranded: this.#strandedBy(drain),
    });
    if (event === undefined) return;
    this.#isProposing = true;
    replica.propose([{ kind: 'drain', id, node, event, atMs: wallMs }], () => {
      this.#isProposing = false;
    });
  }

  nextDeadlineMs(): number {
    const drain = this.#context.replica.state.drain.holder;
    return drain === null || drain.phase === 'failed' || this.#isProposing ? NEVER : this.#checkAtMs;
  }

  #step(node: string, request: Extract<ApiRequest, { kind: 'drain' }>, respond: Respond): void {
    const { replica, nowMs, wallMs } = this.#context;
    const answer = (value: DrainAnswer) => respond({ ok: true, value });
    const { holder } = replica.state.drain;
    this.#replanForStandby();
    if (holder?.id === request.id) {
      this.#heardMs = nowMs;
      this.#polledMs = request.step === 'poll' ? nowMs : Number.NEGATIVE_INFINITY;
    }
    const next = this.#decide(node, request);
    if (next !== undefined && 'state' in next) {
      answer(next);
      return;
    }
    const target = request.step === 'clear' && holder ? holder : { id: request.id, node };
    const change = next && { id: target.id, node: target.node, event: next, atMs: wallMs };
    if (change === undefined || nextDrain(holder, change) === holder) {
      answer(this.#stateOf(node, request));
      return;
    }
    if (holder === null) this.#heardMs = nowMs;
    const { by } = authorshipOf(this.#context, request);
    replica.propose([{ kind: 'drain', ...change, ...(by && { by }) }], (outcomes) =>
      respond(
        commitResponse(outcomes, () =>
          next?.type === 'abort'
            ? this.#cancellation(node, [target], request)
            : this.#stateOf(target.node, request),
        ),
      ),
    );
  }

  /** Cancels the drains that wait until their nodes can be spared. */
  #cancelWaiters(node: string, request: Extract<ApiRequest, { kind: 'drain' }>, respond: Respond): void {
    const { replica, nowMs, wallMs } = this.#context;
    const waiting = [...this.#waiters]
      .filter(([, { heardMs }]) => nowMs - heardMs < WAITER_MS)
      .map(([name, { id }]) => ({ id, node: name }));
    const { by } = authorshipOf(this.#context, request);
    const change = { kind: 'drain', event: { type: 'abort', problem: CANCELLED }, atMs: wallMs } as const;
    if (waiting.length === 0) respond({ ok: true, value: this.#stateOf(node, request) });
    else
      replica.propose(
        waiting.map((each) => ({ ...change, ...each, ...(by && { by }) })),
        (outcomes) => respond(commitResponse(outcomes, () => this.#cancellation(node, waiting, request))),
      );
  }

  /** Reports what the log has made of a cancellation, which may have come after the start of the command. */
  #cancellation(
    node: string,
    drains: readonly Pick<Drain, 'id' | 'node'>[],
    request: DrainRequest,
  ): DrainAnswer {
    const { drain } = this.#context.replica.state;
    const cancelled = drains.map((each) => each.node);
    if (drains.some(({ id }) => drain.whyAborted(id) === undefined)) return this.#stateOf(node, request);
    for (const each of drains)
      if (this.#waiters.get(each.node)?.id === each.id) this.#waiters.delete(each.node);
    return { state: 'none', node, cancelled };
  }

  /** Returns the event that a step causes, or the answer if it is turned down, or undefined if it only asks. */
  #decide(node: string, request: DrainRequest): DrainEvent | DrainAnswer | undefined {
    const { step, id, problem = 'the command failed' } = request;
    switch (step) {
      case 'acquire':
        return this.#acquire(node, request);
      case 'poll':
        return undefined;
      case 'clear':
        return this.#clear(node);
      case 'failed':
        return { type: 'fail', problem };
      default:
        if (this.#waiters.get(node)?.id === id) this.#waiters.delete(node);
        return { type: step };
    }
  }

  #clear(node: string): DrainEvent | DrainAnswer | undefined {
    const { replica, nowMs } = this.#context;
    const { holder } = replica.state.drain;
    if (holder?.phase === 'failed' && nowMs - this.#polledMs < WAITER_MS)
      return { state: 'refused', node: holder.node, reason: 'its command is still running' };
    if (holder?.phase === 'moving') return { type: 'abort', problem: CANCELLED };
    // Only the node itself can tell that its reboot is no longer pending.
    if (holder?.phase === 'rebooting' && holder.node !== node) return undefined;
    return { type: 'clear', problem: holder?.problem ?? CANCELLED };
  }

  #acquire(node: string, { id, timeoutMs = 0, accept }: DrainRequest): DrainEvent | DrainAnswer | undefined {
    const { state } = this.#context.replica;
    const { holder } = state.drain;
    if (state.drain.whyAborted(id) !== undefined) return undefined;
    if (holder?.id === id) {
      this.#waiters.delete(node);
      const mayStart = holder.phase === 'moving' && this.#obstacleOf(holder) === undefined;
      return mayStart ? { type: 'start', incarnation: state.members.get(node)?.incarnation ?? 0 } : undefined;
    }
    if (holder?.phase === 'failed' || state.drain.hasCompleted(node, id)) return undefined;
    const refused = this.#refusalOf(node, id);
    if (refused !== undefined) return { state: 'refused', node, reason: refused };
    this.#waiters.set(node, { id, heardMs: this.#context.nowMs });
    if (holder) return undefined;
    const view = this.#view(node);
    const reason = obstacleToBegin(node, view, this.forecast.stopsWithout(node, this.#currentStatus()));
    if (reason !== undefined) return { state: 'waiting', node, reason };
    // The costs come last, because a replica that is still catching up may remove them.
    const error = consentError(view.costs, accept);
    if (error) {
      this.#waiters.delete(node);
      return { state: 'refused', node, reason: `${error.message}: ${error.action}` };
    }
    return { type: 'begin', timeoutMs, resources: servicesOn(node, view) };
  }

  #refusalOf(node: string, id: string): string | undefined {
    const { replica, nowMs } = this.#context;
    const { members, drain } = replica.state;
    if (![...members.values()].some(({ name, witness }) => name !== node && !witness))
      return 'the cluster has no other node that can run resources';
    const waiter = this.#waiters.get(node);
    const isWaiting = waiter !== undefined && waiter.id !== id && nowMs - waiter.heardMs < WAITER_MS;
    return isWaiting || drain.holder?.node === node ? 'another drain of this node is in progress' : undefined;
  }

  #stateOf(node: string, { id, step }: DrainRequest): DrainAnswer {
    const { drain } = this.#context.replica.state;
    const { holder } = drain;
    if (drain.hasCompleted(node, id)) return { state: 'completed', node };
    const aborted = step === 'acquire' ? drain.whyAborted(id) : undefined;
    if (aborted !== undefined) return { state: 'refused', node, reason: aborted };
    const isOwn = holder?.id === id || step === 'clear';
    if (holder === null || (!isOwn && step !== 'acquire'))
      return { state: step === 'acquire' ? 'waiting' : 'none', node };
    if (!isOwn && holder.phase !== 'failed') return { state: 'queued', node: holder.node };
    const reason = holder.problem ?? this.#obstacleOf(holder);
    return { state: holder.phase, node: holder.node, ...(reason === undefined ? {} : { reason }) };
  }

  #obstacleOf(drain: Drain): string | undefined {
    const { phase, node } = drain;
    if (phase !== 'moving' && phase !== 'returning') return undefined;
    if (this.#sources.leader.planner.kept.length === 0)
      return 'a new leader is reading the state of the cluster';
    this.#replanForStandby();
    const view = this.#view(node);
    return phase === 'moving' ? obstacleToStart(drain, view) : obstacleToComplete(drain, view);
  }

  #strandedBy(drain: Drain): string | undefined {
    if (drain.phase !== 'moving' || this.#sources.leader.planner.kept.length === 0) return undefined;
    return this.#stranded.find(drain, this.#currentStatus(), this.#context.nowMs);
  }

  /** Comes before every look at the status, so that the transition of the previous phase does not count as idle. */
  #replanForStandby(): void {
    const { standbyNode } = this.#context.replica.state.drain;
    if (standbyNode === this.#plannedStandby) return;
    const before = this.#plannedStandby;
    this.#plannedStandby = standbyNode;
    this.#status = undefined;
    this.#sources.replan(standbyNode ? `${standbyNode} is being drained` : `${before} is no longer drained`);
  }

  #view(node: string): DrainView {
    return drainView(readOnly(this.#context), this.#sources.leader, this.#currentStatus(), node);
  }

  #currentStatus(): StatusReport {
    const { nowMs, replica } = this.#context;
    const known = this.#status;
    if (known && known.index === replica.appliedIndex && nowMs - known.atMs < STATUS_MS) return known.report;
    const report = statusReport(readOnly(this.#context), this.#sources.leader);
    this.#status = { report, atMs: nowMs, index: replica.appliedIndex };
    return report;
  }
}
