import type { OwnRecords, TieProblem } from '@holdfast/cluster-state';
import {
  type DeviceLevel,
  deviceOn,
  type FenceDevice,
  type FenceOrder,
  type FenceOutcome,
  type FenceService,
  type Requester,
} from '@holdfast/fencing';
import { type FenceBans, ownFenceBans } from '@holdfast/planning';
import { NEVER } from '@holdfast/ports';
import { type NodeContext, readOnly } from '../node-context.ts';
import { WAITS } from '../waits.ts';
import type { TieEvidence } from './tie-evidence.ts';
import { detectionSkewMs } from './tie-precedence.ts';

/** How long a fence device may still carry out an abandoned order, in milliseconds. */
const LATE_EXECUTION_MS = 20_000;
/** Usual duration of a fencing that has never been measured, capped by the device timeout. Milliseconds. */
const ASSUMED_FENCING_MS = 20_000;

export interface TieOrder extends FenceOrder {
  /** Why this node waits for `delayMs`. */
  readonly delayReason: string;
}

/** Decides when one of two voters orders the fencing of the other: in its turn, or as soon as the peer is down. */
export class TieFencing {
  /** While an order waits for this node's turn (rule 14): the time at which the turn starts, or Infinity. */
  waitsUntilMs: number | undefined;
  /** The most recent failure, if an attempt in this tie has failed. */
  problem: TieProblem | undefined;
  readonly #context: NodeContext;
  readonly #service: FenceService;
  readonly #evidence: TieEvidence;
  readonly #operations: OwnRecords;
  readonly #requester: Requester = {
    isTie: true,
    hostsOf: ({ device }) => (this.#mayRun(device) ? [this.#context.options.name] : []),
    mayRetry: () => !this.#isWindingDown,
    ended: (outcome) => this.#ended(outcome),
  };
  /** The nodes from which each device is banned. Cached until the next entry, which a tie cannot commit. */
  #bans: { readonly index: number; readonly value: FenceBans } | undefined;
  #target = '';
  #outcome: FenceOutcome | undefined;
  /** Set while an order is in flight. */
  #isOrdered = false;
  #isWindingDown = false;
  /** Set from a failure until the devices respond again and the peer has had time to return. */
  #mustCheck = false;
  #notBeforeMs = 0;

  constructor(
    context: NodeContext,
    parts: { service: FenceService; evidence: TieEvidence; operations: OwnRecords },
  ) {
    this.#context = context;
    this.#service = parts.service;
    this.#evidence = parts.evidence;
    this.#operations = parts.operations;
  }

  hasPowerDevice(target: string): boolean {
    return this.levelsOf(target).flat().some(isPowerDevice);
  }

  levelsOf(target: string): DeviceLevel[] {
    const { fenceSetup } = this.#context;
    return fenceSetup.levelsOf(target, fenceSetup.action);
  }

  /** Returns the levels that this node can run against the target, reduced to their power fence devices. */
  queriedLevels(target: string): DeviceLevel[] {
    return this.levelsOf(target)
      .filter((level) => level.every((device) => this.#mayRun(device)))
      .map((level) => level.filter(isPowerDevice));
  }

  /** Whether an order has been given, and its outcome has not been taken. */
  get isInFlight(): boolean {
    return this.#isOrdered || this.#outcome !== undefined;
  }

  /** Whether the devices are in use for an order, or for the check after a failed one. */
  get isBusy(): boolean {
    return this.#isOrdered || this.#mustCheck;
  }

  /** Ends every wait of an order that has not been sent yet, so that its delay is computed again. */
  restartWait({ forgetsFailures = false } = {}): void {
    this.waitsUntilMs = undefined;
    if (!forgetsFailures) return;
    this.#mustCheck = false;
    this.#notBeforeMs = 0;
    this.#service.cancelCheck(this.#target);
    this.#service.queue.backOff.forget(this.#target);
  }

  /** Starts or continues fencing the target. Returns the outcome of an order, once. */
  advance(target: string, makeOrder: () => TieOrder): FenceOutcome | undefined {
    const outcome = this.#outcome;
    this.#target = target;
    this.#isWindingDown = false;
    this.#outcome = undefined;
    // The caller must handle the outcome first, or a node that was just fenced would be fenced twice.
    if (outcome) this.#context.dirtyFlags.dirty = true;
    if (outcome || this.#isOrdered || !this.#isDue(target)) return outcome;
    const order = makeOrder();
    if (!this.#hasTurn(order)) return undefined;
    this.#evidence.reset();
    this.#service.queue.backOff.maxAttempts = NEVER;
    this.#isOrdered = this.#service.order({ ...order, delayMs: 0 }, this.#requester);
    if (this.#isOrdered) this.waitsUntilMs = undefined;
    return undefined;
  }

  /**
   * Winds down fencing after the tie is over. Returns true while that is still in progress. An order that is waiting
   * for its turn is dropped. An order in flight is awaited, because it cannot be recalled from the device, and without
   * its result the peer would be reset a second time. If its agent fails, no other agent is started.
   *
   * An agent that runs for longer than its device normally takes is cancelled: it has probably not reached the device,
   * and would fence a healthy node once it does. In case it did reach the device, the next order is delayed to let the
   * peer come back.
   */
  windDown(): boolean {
    const { nowMs, timers } = this.#context;
    const wasOrdered = this.#isOrdered;
    this.#isWindingDown = true;
    if (wasOrdered && !timers.hasPassed('tie', this.#usualEndMs())) return true;
    this.cancelAll();
    if (wasOrdered) this.#notBeforeMs = nowMs + LATE_EXECUTION_MS;
    return false;
  }

  /** Cancels all fencing, including an agent that is already running. */
  cancelAll(): void {
    this.#service.cancel(this.#target, this.#requester);
    this.restartWait({ forgetsFailures: true });
    this.#isOrdered = false;
    this.#outcome = undefined;
    this.problem = undefined;
  }

  #mayRun(device: FenceDevice): boolean {
    const { boundaries, replica, options } = this.#context;
    if (this.#bans?.index !== replica.appliedIndex) {
      const compute = () => ownFenceBans(readOnly(this.#context), this.#operations);
      const value = boundaries.attempt('the bans of fence devices', compute) ?? {};
      this.#bans = { index: replica.appliedIndex, value };
    }
    return (
      deviceOn(device, options.name) !== undefined && !this.#bans.value[device.id]?.includes(options.name)
    );
  }

  #isDue(target: string): boolean {
    const { waits, timing } = this.#context;
    if (this.#mustCheck) {
      const devices = this.levelsOf(target).flat().filter(isPowerDevice);
      const atMs = this.#service.retryAtMs(target, this.#requester, devices, timing.linksReturnMs);
      this.#mustCheck = waits.lasts(WAITS.retry, target, atMs);
    }
    return !this.#mustCheck && !waits.lasts(WAITS.lateExecution, target, this.#notBeforeMs);
  }

  /** Starts the wait for this node's turn, and returns true once it is over. */
  #hasTurn({ target, delayMs, delayReason }: TieOrder): boolean {
    const { nowMs, outbox, oneWayPeers, membership, waits } = this.#context;
    const evidence = this.#evidence;
    const isDown = evidence.isPeerDown || membership.peer(target)?.isReportedDown === true;
    if (evidence.isProbing && !isDown) return false;
    if (evidence.takeReturn() || this.waitsUntilMs === undefined) {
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
    const wait = { name: 'turn', awaited: 'the turn to fence NODE', reason: delayReason };
    return !waits.lasts(wait, target, this.waitsUntilMs) && !evidence.isUnknownSince(this.waitsUntilMs);
  }

  /** Returns when a device that has received the running agent's order will have carried it out. */
  #usualEndMs(): number {
    const { replica, fenceRuns } = this.#context;
    const { startedMs = 0, untilMs = 0 } = fenceRuns.runningAgainst(this.#target) ?? {};
    const tookMs = replica.state.confirmations.get(this.#target)?.tookMs;
    const usualMs = tookMs || Math.min(ASSUMED_FENCING_MS, untilMs - startedMs);
    return untilMs === 0 ? NEVER : startedMs + Math.ceil(1.25 * usualMs) + detectionSkewMs(this.#context);
  }

  #ended(outcome: FenceOutcome): void {
    this.#isOrdered = false;
    this.#outcome = outcome;
    if (outcome.ok) return;
    const failures = (this.problem?.failures ?? 0) + 1;
    this.problem = { reason: outcome.reason, atMs: this.#context.wallMs, failures };
    this.#mustCheck = true;
  }
}

function isPowerDevice({ traits }: FenceDevice): boolean {
  return traits.effect === 'power';
}
