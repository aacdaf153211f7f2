import type { OwnRecords } from '@holdfast/cluster-state';
import {
  type AgentCommand,
  canConfirm,
  deviceOn,
  fenceRun,
  powerOnCommand,
  type RunResult,
  resultOf,
} from '@holdfast/fencing';
import type { Runner } from '@holdfast/operations';
import { ownFenceBans } from '@holdfast/planning';
import { type FenceResult, NEVER } from '@holdfast/ports';
import type { FenceAnswer, FenceCommand, FencingNote } from '@holdfast/protocol';
import { type NodeContext, readOnly } from '../node-context.ts';
import { logFenceRun } from './fence-run-log.ts';
import type { Reboot, RebootOrder } from './local-fence-runs.ts';

/** Time without a leader after which a node completes a reboot itself, in detection timeouts. */
const LEADERLESS_DETECTIONS = 3;
/** An interrupted reboot is not completed later than this, as somebody may be repairing the host. Milliseconds. */
const LATEST_POWER_ON_MS = 600_000;

interface Running {
  readonly command: AgentCommand;
  /** The leader's order; undefined if this node runs the agent of its own accord. */
  readonly order?: { readonly leader: string; readonly term: number; readonly attempt: number };
  readonly done: (result: FenceResult) => void;
  isCancelled?: true;
}

/**
 * Runs fence agents on this host. It obeys a leader only with authority (S8). The node fences itself only if the leader
 * found no other node to do it. Self-fencing is confirmed by the node's next incarnation, not by the agent's result.
 */
export class FenceExecutor {
  readonly #context: NodeContext;
  readonly #runner: Runner;
  readonly #operations: OwnRecords;
  readonly #hasAuthority: () => boolean;
  readonly #running = new Map<number, Running>();
  /** Results of the newest term, resent if the leader missed one and repeats its command. */
  readonly #results = new Map<number, FenceAnswer>();
  #resultsTerm = 0;
  /** Since when a run on this host has left its target off. */
  #leftOffSinceMs = NEVER;
  /** When the other voters are told again which hosts this node is switching off. */
  #noticeDueMs = NEVER;
  /** Until when a device may be switching this host off. */
  #targetedUntilMs = 0;

  constructor(context: NodeContext, runner: Runner, operations: OwnRecords, hasAuthority: () => boolean) {
    this.#context = context;
    this.#runner = runner;
    this.#operations = operations;
    this.#hasAuthority = hasAuthority;
  }

  /** Cancels the device checks of a deposed leader, because its successor may need the device at once. */
  advance(): void {
    const { replica, fenceRuns, nowMs, timers } = this.#context;
    const { leader } = replica.consensus;
    for (const [runId, { command, order }] of this.#running)
      if (command.asksOnly && order && order.leader !== leader) this.#cancelCheck(runId);
    this.#leftOffSinceMs = fenceRuns.leftOff.length > 0 ? Math.min(this.#leftOffSinceMs, nowMs) : NEVER;
    if (timers.hasPassed('power-on', this.#leaderlessDueMs())) {
      this.#leftOffSinceMs = NEVER;
      for (const run of fenceRuns.leftOff) this.#switchOnAlone(run);
    }
    for (const order of fenceRuns.orders)
      if (timers.hasPassed('power-on', this.#dueMs(order))) this.#settle(order);
    if (timers.hasPassed('reboot notice', this.#noticeDueMs)) this.#sendNotices();
  }

  #leaderlessDueMs(): number {
    const { replica, timing } = this.#context;
    const { leaderlessSinceMs = NEVER } = replica.consensus;
    return Math.max(leaderlessSinceMs, this.#leftOffSinceMs) + LEADERLESS_DETECTIONS * timing.detectionMs;
  }

  /** Tells the other voters which hosts this node is switching off, because it may be the next itself. */
  #sendNotices(): void {
    const { fenceRuns, nowMs, timing, timers } = this.#context;
    const runs = fenceRuns.list(nowMs).filter(({ done, method }) => !done && method === 'off');
    this.#noticeDueMs = runs.length > 0 ? timers.after('reboot notice', timing.repeatMs) : NEVER;
    for (const run of runs) this.#sendNotice(run);
  }

  #sendNotice(run: FencingNote): void {
    const { replica, outbox, options } = this.#context;
    for (const { name } of replica.consensus.members.members.voters)
      if (name !== options.name) outbox.send(name, { kind: 'rebootNotice', run });
  }

  receiveNotice(run: FencingNote): void {
    const { fenceRuns, options, nowMs } = this.#context;
    if (run.target === options.name) this.#targetedUntilMs = nowMs + run.remainingMs;
    else if (!run.done) fenceRuns.noteOrder(run, this.#context);
  }

  /** Returns when the device must have carried out an order, and the effect on the quorum must have shown. */
  #dueMs({ endsAtMs }: RebootOrder): number {
    const { replica, clock, timing } = this.#context;
    const { leaderlessSinceMs = -NEVER } = replica.consensus;
    const sinceMs = Math.max(endsAtMs - clock.hostTimeAt(0), leaderlessSinceMs);
    return Math.ceil(sinceMs + LEADERLESS_DETECTIONS * timing.detectionMs);
  }

  /** Completes a reboot whose result is unknown, unless a leader can, or the log shows that nothing remains to do. */
  #settle(order: RebootOrder): void {
    const { fenceRuns, replica, membership, clock, outbox, options, nowMs } = this.#context;
    const { target, targetIncarnation, device, powerOn = [], endsAtMs } = order;
    const confirmation = replica.state.confirmations.get(target);
    const isClosed =
      confirmation !== undefined &&
      confirmation.targetIncarnation >= targetIncarnation &&
      (confirmation.method === 'operator' || (confirmation.method === 'off' && !confirmation.powerOn));
    const isMember = (replica.state.members.get(target)?.status ?? 'left') !== 'left';
    const isAbsent = isMember && target !== options.name && membership.stateOf(target) !== 'alive';
    const isNeeded = isAbsent && replica.consensus.leader === undefined;
    fenceRuns.finishReboot(order);
    if (isClosed || !isNeeded || clock.hostTimeAt(nowMs) >= endsAtMs + LATEST_POWER_ON_MS) return;
    // The target may be running, and a leader may be fencing it again. Power from an earlier device of the level would
    // void that confirmation, whereas the last device confirms at an instant when all are off.
    const others = powerOn.filter((id) => id !== device).join(', ');
    if (others) outbox.log('warn', 'power-on-failed', `${target} may still be off at ${others}`, { target });
    this.#switchOnAlone({ ...order, powerOn: powerOn.filter((id) => id === device) });
  }

  /**
   * Completes a reboot that no leader can complete, because the cluster may have no quorum until the fenced node is
   * back. This needs no authority, as a node that boots has none (rule 6).
   */
  #switchOnAlone(reboot: Reboot): void {
    const { fenceRuns, fenceSetup, options, boundaries } = this.#context;
    const { target, targetIncarnation, powerOn } = reboot;
    fenceRuns.finishReboot(reboot);
    const bans = boundaries.attempt('the bans of fence devices', () =>
      ownFenceBans(readOnly(this.#context), this.#operations),
    );
    const allowed = fenceSetup.devices.filter(({ id }) => !bans?.[id]?.includes(options.name));
    const own = allowed.flatMap((each) => deviceOn(each, options.name) ?? []);
    for (const device of own.filter((each) => powerOn?.includes(each.id) && canConfirm(each, target)))
      this.runOwn(powerOnCommand(device, target, targetIncarnation), () => undefined);
  }

  /** Runs an agent without a leader's order. Returns a function that kills it, after which `done` is not called. */
  runOwn(command: AgentCommand, done: (result: FenceResult) => void): () => void {
    const runId = this.#start({ command, done });
    return () => {
      this.#running.delete(runId);
      this.#context.fenceRuns.finished(runId, false, 0);
      this.#context.outbox.emit({ kind: 'cancelFence', runId });
    };
  }

  accept(leader: string, command: FenceCommand): void {
    if (command.asksOnly && command.timeoutMs === 0) {
      this.#cancelCheck(this.#runOf(command));
      return;
    }
    if (this.#isDuplicate(leader, command)) return;
    const problem = this.#refusalOf(command);
    if (problem !== null) {
      this.#respond(leader, command, { ok: false, problem });
      return;
    }
    const order = { leader, term: command.term, attempt: command.attempt };
    this.#start({ command, order, done: (result) => this.#respond(leader, command, resultOf(result)) });
    if (command.proves === 'off') this.#sendNotices();
  }

  #start(running: Running): number {
    const { outbox, fenceRuns } = this.#context;
    const { command } = running;
    const {
      agent,
      action,
      target,
      timeoutMs,
      targetIncarnation,
      proves = null,
      device = agent,
      powerOn,
    } = command;
    const runId = this.#runner.next();
    this.#running.set(runId, running);
    if (targetIncarnation !== undefined && action !== 'on') {
      const note = { target, targetIncarnation, method: proves, device, ...(powerOn && { powerOn }) };
      fenceRuns.started(runId, note, this.#context, timeoutMs);
    }
    outbox.emit({ kind: 'runFence', run: fenceRun(command, runId) });
    return runId;
  }

  #refusalOf({ term, powerOn }: FenceCommand): string | null {
    const { replica, nowMs } = this.#context;
    if (term < replica.consensus.term) return 'a newer leader exists';
    if (!this.#hasAuthority()) return 'this node does not hold a lease';
    // Otherwise the nodes could switch each other off in a circle, and none would remain to run `on`.
    return powerOn && nowMs < this.#targetedUntilMs ? 'this node is being switched off itself' : null;
  }

  /** Handles a fence agent's result. Returns false if the run is not one of these. */
  result(result: FenceResult): boolean {
    const running = this.#running.get(result.runId);
    if (!running) return false;
    this.#running.delete(result.runId);
    const { ok } = resultOf(result);
    const { command } = running;
    if (!command.asksOnly) logFenceRun(this.#context, { device: command.agent, ...command }, result);
    const ended = ok && command.target !== this.#context.options.name;
    this.#context.fenceRuns.finished(result.runId, ended, result.execTimeMs);
    const { target, targetIncarnation = 0, device = '', proves } = command;
    if (proves === 'off' && running.order)
      this.#sendNotice({ target, targetIncarnation, device, method: null, done: true, remainingMs: 0 });
    running.done(result);
    return true;
  }

  /** Returns true for a duplicate command and resends its result, so that the agent runs only once. */
  #isDuplicate(leader: string, command: FenceCommand): boolean {
    const { term, attempt } = command;
    const answer = term === this.#resultsTerm ? this.#results.get(attempt) : undefined;
    if (answer) this.#context.outbox.send(leader, answer);
    return answer !== undefined || this.#runOf(command) !== undefined;
  }

  /** Cancels a device check, because the device may be needed for fencing and allow only one session. */
  #cancelCheck(runId: number | undefined): void {
    const running = runId === undefined ? undefined : this.#running.get(runId);
    if (runId === undefined || !running || running.isCancelled) return;
    running.isCancelled = true;
    this.#context.outbox.emit({ kind: 'cancelFence', runId });
  }

  #runOf({ term, attempt }: FenceCommand): number | undefined {
    for (const [runId, { order }] of this.#running)
      if (order?.term === term && order.attempt === attempt) return runId;
    return undefined;
  }

  #respond(leader: string, { term, attempt, asksOnly }: FenceCommand, { ok, problem }: RunResult): void {
    const answer: FenceAnswer = { kind: 'fenceAnswer', term, attempt, ok, problem };
    if (term > this.#resultsTerm) {
      this.#resultsTerm = term;
      this.#results.clear();
    }
    // Results of device checks are not retained, because checks are never resent and their number is unbounded.
    if (term === this.#resultsTerm && !asksOnly) this.#results.set(attempt, answer);
    this.#context.outbox.send(leader, answer);
  }
}
