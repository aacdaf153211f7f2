import type { OwnRecords, TieProblem } from '@holdfast/cluster-state';
import {
  type DeviceLevel,
  deviceOn,
  type FenceAttempt,
  type FenceDevice,
  type FenceOrder,
  type FenceOutcome,
  FenceScheduler,
} from '@holdfast/fencing';
import { type FenceBans, ownFenceBans } from '@holdfast/planning';
import { type FenceResult, NEVER } from '@holdfast/ports';
import { fenceCommand, fenceRun } from '../fence-setup.ts';
import { logFenceRun } from '../member/fence-run-log.ts';
import type { RunIds } from '../member/run-ids.ts';
import { type NodeContext, readOnly } from '../node-context.ts';
import { TieEvidence } from './tie-evidence.ts';
import { detectionSkewMs } from './tie-precedence.ts';

/** Interval between health checks of a fence device after a failed attempt, in milliseconds. */
const CHECK_INTERVAL_MS = 1000;
/** How long a fence device may still carry out an abandoned order, in milliseconds. */
const LATE_EXECUTION_MS = 20_000;

/** Usual duration of a fencing that has never been measured, capped by the device timeout. Milliseconds. */
const ASSUMED_FENCING_MS = 20_000;

/** State after a failed attempt: the device check in flight, or when the next check or fencing attempt is due. */
interface DeviceCheck {
  readonly runId: number | undefined;
  readonly dueMs: number;
  readonly answered: boolean;
}

/**
 * Runs the fence agents with which one of two voters fences the other. After a failure it first checks the device with
 * a harmless `monitor`. Blind retries would fence a healthy node at the moment when a switch that had cut off both the
 * node and the device comes back.
 */
export class TieFencing {
  readonly evidence: TieEvidence;
  readonly #context: NodeContext;
  readonly #runIds: RunIds;
  readonly #queue: FenceScheduler;
  readonly #running = new Map<number, FenceAttempt>();
  readonly #operations: OwnRecords;
  /** The nodes from which each device is banned. Cached until the next entry, which a tie cannot commit. */
  #bans: { readonly index: number; readonly value: FenceBans } | undefined;
  #deviceCheck: DeviceCheck | undefined;
  #checkCount = 0;
  #target = '';
  /** While an order is in flight: the time by which a device that received it will have carried it out. */
  #orderedUntilMs: number | undefined;
  /** While an order waits for this node's turn (rule 14): the time at which the turn starts, or Infinity. */
  waitsUntilMs: number | undefined;
  /** The most recent failure, if an attempt in this tie has failed. */
  problem: TieProblem | undefined;

  constructor(context: NodeContext, runIds: RunIds, operations: OwnRecords) {
    this.#context = context;
    this.#runIds = runIds;
    this.#operations = operations;
    this.evidence = new TieEvidence(context, runIds);
    const { name } = context.options;
    this.#queue = new FenceScheduler({
      random: context.random,
      // Device delays exist to prevent a fence race. In a tie the turns of rule 14 do so, and delays would reorder
      // them.
      deviceDelays: false,
      hostsOf: ({ device }) => (this.#mayRun(device, name) ? [name] : []),
    });
    this.#queue.backOff.maxAttempts = NEVER;
  }

  hasPowerDevice(target: string): boolean {
    return this.#powerDevices(target).length > 0;
  }

  levelsOf(target: string): DeviceLevel[] {
    const { fenceSetup } = this.#context;
    return fenceSetup.levelsOf(this.#queue, target, fenceSetup.action);
  }

  #powerDevices(target: string): FenceDevice[] {
    return this.levelsOf(target).flat().filter(isPowerDevice);
  }

  /** Whether the devices are in use for an order, or for the check after a failed one. */
  get isBusy(): boolean {
    return this.#queue.isPending(this.#target) || this.#deviceCheck !== undefined;
  }

  /** Returns the levels that this node can run against the target, reduced to their power fence devices. */
  queriedLevels(target: string): DeviceLevel[] {
    return this.levelsOf(target)
      .filter((level) => level.every((device) => this.#mayRun(device, this.#context.options.name)))
      .map((level) => level.filter(isPowerDevice));
  }

  #mayRun(device: FenceDevice, node: string): boolean {
    const { boundaries, replica } = this.#context;
    if (this.#bans?.index !== replica.appliedIndex) {
      const compute = () => ownFenceBans(readOnly(this.#context), this.#operations);
      const value = boundaries.attempt('the bans of fence devices', compute) ?? {};
      this.#bans = { index: replica.appliedIndex, value };
    }
    return deviceOn(device, node) !== undefined && !this.#bans.value[device.id]?.includes(node);
  }

  /** Ends every wait of an order that has not been sent yet, so that its delay is computed again. */
  restartWait({ forgetsFailures = false } = {}): void {
    this.waitsUntilMs = undefined;
    if (!forgetsFailures) return;
    this.#deviceCheck = undefined;
    this.#queue.clearFailures(this.#target);
  }

  /** Whether an order has been sent to a device and its outcome is still unknown. */
  get isInFlight(): boolean {
    return this.#orderedUntilMs !== undefined;
  }

  /** Starts or continues fencing the target. Returns the outcomes since the last call. */
  advance(target: string, makeOrder: () => FenceOrder): readonly FenceOutcome[] {
    const { nowMs, fenceSetup } = this.#context;
    this.#target = target;
    this.#queue.tick(nowMs);
    const ended = this.#takeOutcomes();
    // The caller must handle these outcomes first, or a node that was just fenced would be fenced twice.
    if (ended.length > 0) return ended;
    if (!this.#queue.isPending(target) && this.#isDue(target)) {
      const order = makeOrder();
      if (this.#hasTurn(order)) {
        this.evidence.reset();
        fenceSetup.request(this.#queue, { ...order, delayMs: 0 }, nowMs);
      }
    }
    this.#queue.tick(nowMs);
    this.#runAgents();
    return this.#takeOutcomes();
  }

  /** Starts the wait for this node's turn, and returns true once it is over. */
  #hasTurn({ target, delayMs }: FenceOrder): boolean {
    const { nowMs, outbox, oneWayPeers, membership } = this.#context;
    const isDown = this.evidence.isPeerDown || membership.peer(target)?.isReportedDown === true;
    if (this.evidence.isProbing && !isDown) return false;
    if (this.evidence.takeReturn() || this.waitsUntilMs === undefined) {
      this.waitsUntilMs = nowMs + delayMs;
      const problem = oneWayPeers.problem(target, nowMs);
      const why = problem === undefined ? '' : `: ${problem}`;
      if (delayMs === NEVER)
        outbox.log(
          'warn',
          'tie',
          `${target} is fenced only if it is down, as this node could not take over`,
          { target },
        );
      else outbox.log('warn', 'tie', `fencing ${target} to break the tie${why}`, { target, delayMs });
    }
    if (isDown) return true;
    return nowMs >= this.waitsUntilMs && !this.evidence.isUnknownSince(this.waitsUntilMs);
  }

  /** Estimates how long the device normally takes, from the target's last fencing or else from the timeout. */
  #usualDurationMs(target: string, timeoutMs: number): number {
    const tookMs = this.#context.replica.state.confirmations.get(target)?.tookMs ?? 0;
    return (
      Math.ceil(1.25 * (tookMs || Math.min(ASSUMED_FENCING_MS, timeoutMs))) + detectionSkewMs(this.#context)
    );
  }

  #runAgents(): void {
    const { nowMs, outbox, fenceRuns, replica } = this.#context;
    for (const attempt of this.#queue.takeAttempts(nowMs)) {
      const runId = this.#runIds.next();
      this.#running.set(runId, attempt);
      this.waitsUntilMs = undefined;
      const { target, targetIncarnation, device, timeoutMs, powerOn } = attempt;
      this.#orderedUntilMs ??= nowMs + this.#usualDurationMs(target, timeoutMs);
      const note = { target, targetIncarnation, method: attempt.proves ?? null, device: device.id };
      fenceRuns.started(runId, { ...note, ...(powerOn && { powerOn }) }, this.#context, timeoutMs);
      outbox.emit({ kind: 'runFence', run: fenceRun(fenceCommand(attempt, replica.consensus.term), runId) });
    }
  }

  #takeOutcomes(): readonly FenceOutcome[] {
    const outcomes = this.#queue.takeOutcomes();
    if (outcomes.length > 0) {
      this.#orderedUntilMs = undefined;
      this.waitsUntilMs = undefined;
    }
    for (const { ok, reason } of outcomes) if (!ok) this.#failed(reason);
    return outcomes;
  }

  /**
   * Winds down fencing after the tie is over. Returns true while that is still in progress. An order that is waiting
   * for its turn is dropped. An order in flight is awaited, because it cannot be recalled from the device, and without
   * its result the peer would be reset a second time.
   *
   * An agent that runs for longer than its device normally takes is cancelled: it has probably not reached the device,
   * and would fence a healthy node once it does. In case it did reach the device, the next order is delayed to let the
   * peer come back.
   */
  windDown(): boolean {
    const { nowMs } = this.#context;
    if (this.#orderedUntilMs !== undefined && nowMs < this.#orderedUntilMs) {
      this.#queue.tick(nowMs);
      this.#runAgents();
      if (this.#takeOutcomes().length === 0) return true;
    }
    const wasInFlight = this.isInFlight;
    this.cancelAll();
    if (wasInFlight)
      this.#deviceCheck = { runId: undefined, dueMs: nowMs + LATE_EXECUTION_MS, answered: true };
    return false;
  }

  /** Cancels all fencing, including agents that are already running. */
  cancelAll(): void {
    const { outbox, fenceRuns } = this.#context;
    this.#queue.cancel(this.#target);
    this.#queue.takeOutcomes();
    for (const runId of this.#running.keys()) {
      outbox.emit({ kind: 'cancelFence', runId });
      fenceRuns.finished(runId, false, 0);
    }
    this.#running.clear();
    this.#deviceCheck = undefined;
    this.#orderedUntilMs = undefined;
    this.problem = undefined;
    this.waitsUntilMs = undefined;
    this.#queue.clearFailures(this.#target);
  }

  /** Handles a fence agent's result. Returns false if the run was not started by the tiebreaker. */
  result(result: FenceResult): boolean {
    if (this.evidence.result(result)) return true;
    const ok = result.rcCode === 0 && !result.timedOut;
    const { nowMs } = this.#context;
    if (this.#deviceCheck?.runId === result.runId) {
      // A device often responds again because the network is back, so give the peer time to reappear before fencing it.
      const waitMs = ok ? this.#context.timing.linksReturnMs : CHECK_INTERVAL_MS;
      this.#deviceCheck = { runId: undefined, dueMs: nowMs + waitMs, answered: ok };
      return true;
    }
    const attempt = this.#running.get(result.runId);
    if (attempt === undefined) return false;
    this.#running.delete(result.runId);
    this.#context.fenceRuns.finished(result.runId, ok, result.execTimeMs);
    // A retry counts as a new order, with its own deadline.
    if (!ok) this.#orderedUntilMs = undefined;
    const { attemptId, target, device, agentAction: action } = attempt;
    logFenceRun(this.#context, { target, device: device.id, agent: device.agent, action }, result);
    this.#queue.handleResult(attemptId, ok, result.reason ?? 'the fence agent failed', nowMs);
    return true;
  }

  nextDeadlineMs(): number {
    const { nowMs } = this.#context;
    const ends = [this.#orderedUntilMs, this.waitsUntilMs, this.#deviceCheck?.dueMs].map(
      (endMs = NEVER) => endMs,
    );
    return Math.min(this.#queue.nextDeadlineMs(), ...ends.filter((endMs) => endMs > nowMs));
  }

  #failed(reason: string): void {
    const { nowMs, wallMs } = this.#context;
    this.problem = { reason, atMs: wallMs, failures: (this.problem?.failures ?? 0) + 1 };
    this.#deviceCheck = { runId: undefined, dueMs: nowMs + CHECK_INTERVAL_MS, answered: false };
  }

  /** Whether an order may be issued. After a failure, waits for the device to respond and the peer to return. */
  #isDue(target: string): boolean {
    const check = this.#deviceCheck;
    if (!check) return true;
    const { nowMs } = this.#context;
    if (nowMs < check.dueMs) return false;
    if (!check.answered) {
      this.#checkDevice(target);
      return false;
    }
    // The device responds but failed to fence, so retries back off.
    const retryAtMs = this.#queue.retryAtMs(target);
    this.#deviceCheck = retryAtMs > nowMs ? { ...check, dueMs: retryAtMs } : undefined;
    return this.#deviceCheck === undefined;
  }

  #checkDevice(target: string): void {
    const devices = this.#powerDevices(target).filter((each) =>
      this.#mayRun(each, this.#context.options.name),
    );
    // Check the devices round-robin, so that a later fencing level is reached while the first level's device is down.
    const device = devices[this.#checkCount++ % devices.length];
    if (!device) return;
    const { agent, parameters, monitor, tieMonitorTimeoutMs } =
      deviceOn(device, this.#context.options.name) ?? device;
    const runId = this.#runIds.next();
    this.#deviceCheck = { runId, dueMs: NEVER, answered: false };
    const run = {
      runId,
      agent,
      device: device.id,
      action: monitor.agentAction,
      parameters,
      timeoutMs: tieMonitorTimeoutMs,
    };
    this.#context.outbox.emit({ kind: 'runFence', run });
  }
}

function isPowerDevice({ traits }: FenceDevice): boolean {
  return traits.effect === 'power';
}
