import type { FencingLevel } from '@holdfast/model';
import { assert, NEVER } from '@holdfast/ports';
import { BackOff, type TriedOrder } from './back-off.ts';
import { type FenceStep, settingsOf } from './device-actions.ts';
import { deviceOn } from './device-rules.ts';
import type { ConfirmationMethod } from './fence-confirmation.ts';
import { type FenceDevice, targetCheck, targetCheckMs, targetName } from './fence-device.ts';
import { FenceLifecycle } from './fence-machine.ts';
import { type FenceOrder, FenceRequest } from './fence-request.ts';
import { type DeviceLevel, levelsFor, type TargetState } from './fence-topology.ts';
import { readDelayByTarget } from './pcmk-parameters.ts';

/** A fence agent run that the caller must execute. */
export interface FenceAttempt {
  readonly attemptId: number;
  /** The node that runs the agent; empty for the caller's own node. */
  readonly host: string;
  readonly target: string;
  readonly targetIncarnation: number;
  readonly device: FenceDevice;
  readonly agentAction: string;
  readonly targetName: string;
  /** The query to run first to verify that the device controls the target; absent if none is needed. */
  readonly targetCheck?: 'list' | 'status';
  readonly timeoutMs: number;
  /** The fencing method that is confirmed if this run succeeds; absent if further steps are needed. */
  readonly proves?: ConfirmationMethod;
  /** With `proves`: the devices that must then be switched on. Absent if there are none. */
  readonly powerOn?: readonly string[];
}

/** The result of a fence request. Only `ok` confirms that the target is fenced. */
export interface FenceOutcome {
  readonly order: FenceOrder;
  readonly ok: boolean;
  readonly method: ConfirmationMethod;
  readonly device: string;
  readonly reason: string;
  /** Time from the first agent run of the final level to the result; absent if unknown. Milliseconds. */
  readonly tookMs?: number;
  /** The devices that the caller must switch on to complete a reboot. Absent if there are none. */
  readonly powerOn?: readonly string[];
}

export interface FenceSchedulerOptions {
  /** Generator of random numbers in [0, 1), for `pcmk_delay_max`. */
  readonly random: () => number;
  /** Initial backoff after a failed request; doubles with each failure. Milliseconds, default 500. */
  readonly backOffMs?: number;
  /** Maximum backoff. Milliseconds, default 30,000. */
  readonly backOffMaxMs?: number;
  /** Returns the nodes that can run a step against a target, best first. Default: the caller's own node. */
  readonly hostsOf?: (step: FenceStep, target: string) => readonly string[];
  readonly stateOf?: (target: string) => TargetState;
}

interface Running {
  readonly request: FenceRequest;
  readonly device: string;
  readonly host: string;
  /** Time at which the agent's own timeout expires. */
  readonly timeoutAtMs: number;
}

const CALLER: readonly string[] = [''];

/** Schedules fence requests: delays, retries, action limits and backoff. No I/O or clock. */
export class FenceScheduler {
  readonly #options: Required<FenceSchedulerOptions>;
  #devices: readonly FenceDevice[] = [];
  #levels: readonly FencingLevel[] = [];
  readonly #requests = new Map<string, FenceRequest>();
  readonly #running = new Map<number, Running>();
  readonly backOff: BackOff;
  #outcomes: FenceOutcome[] = [];
  #nextAttempt = 1;

  constructor(options: FenceSchedulerOptions) {
    this.#options = {
      backOffMs: 500,
      backOffMaxMs: 30_000,
      hostsOf: () => CALLER,
      stateOf: () => ({}),
      ...options,
    };
    this.backOff = new BackOff(this.#options.backOffMs, this.#options.backOffMaxMs);
  }

  /** Applies a new configuration. Backoff is reset only for targets whose devices or levels changed. */
  configure(devices: readonly FenceDevice[], levels: readonly FencingLevel[]): void {
    if (this.#devices === devices && this.#levels === levels) return;
    this.#devices = devices;
    this.#levels = levels;
    this.backOff.reconfigured((tried) => this.levelsOf(tried));
  }

  /** Whether an agent is running for any request. */
  get isRunning(): boolean {
    return this.#running.size > 0;
  }

  isPending(target: string): boolean {
    return this.#requests.has(target);
  }

  /** Returns the last error of a request that is still in progress, or an empty string. */
  problemOf(target: string): string {
    return this.#requests.get(target)?.problem ?? '';
  }

  /** Starts a fence request. Returns false if the target already has one or is in backoff. */
  request(
    order: FenceOrder,
    attributes: ReadonlyMap<string, string>,
    nowMs: number,
    lifecycle = new FenceLifecycle(),
  ): boolean {
    if (this.#requests.has(order.target) || this.backOff.retryAtMs(order.target) > nowMs) return false;
    const { target, action } = order;
    const tried = { target, action, attributes };
    const levels = this.levelsOf(tried);
    const request = new FenceRequest(order, lifecycle, {
      levels,
      hostsOf: (step) => this.#hostsOf(step, target),
      notBeforeMs: nowMs + order.delayMs + this.#deviceDelayMs(order, levels[0]?.[0]),
    });
    this.backOff.recordAttempt(tried, levels);
    this.#requests.set(target, request);
    this.#finishIfDone(request, nowMs);
    return true;
  }

  /** Cancels a request, because the target is confirmed down by other means or leadership was lost. */
  cancel(target: string): void {
    this.#requests.delete(target);
    this.#outcomes = this.#outcomes.filter(({ order }) => order.target !== target);
    for (const [id, running] of this.#running) {
      if (running.request.order.target === target) this.#running.delete(id);
    }
  }

  /** Returns the agent runs that are due, and marks them as running. */
  takeAttempts(nowMs: number): FenceAttempt[] {
    const attempts: FenceAttempt[] = [];
    for (const request of [...this.#requests.values()]) {
      for (let { step } = request; request.lifecycle.can('run') && step; step = request.step) {
        if (request.notBeforeMs > nowMs || !this.#isBelowActionLimit(step.device)) break;
        const host = request.nextHost();
        if (host === undefined) {
          request.unrunnable();
          this.#delayNewStep(request, step, nowMs);
        } else attempts.push(this.#startAttempt(request, step, host, nowMs));
      }
      this.#finishIfDone(request, nowMs);
    }
    return attempts;
  }

  #startAttempt(request: FenceRequest, step: FenceStep, host: string, nowMs: number): FenceAttempt {
    const { target, targetIncarnation } = request.order;
    const { action } = step;
    const device = deviceOn(step.device, host);
    assert(device !== undefined, 'a step runs only on a host that its device allows');
    // A node that fences itself may be the only one that could switch it on again.
    const { agentAction, timeoutMs: actionMs } =
      step.replacesReboot && host === target ? device.actions.reboot : settingsOf({ ...step, device });
    const timeoutMs = actionMs + targetCheckMs(device, target);
    const attemptId = this.#nextAttempt++;
    const timeoutAtMs = nowMs + timeoutMs;
    this.#running.set(attemptId, { request, device: device.id, host, timeoutAtMs });
    const proves = request.completes && action !== 'on';
    request.markStarted(host, nowMs);
    const check = targetCheck(device, target);
    return {
      attemptId,
      host,
      target,
      targetIncarnation,
      device,
      agentAction,
      targetName: targetName(device, target),
      ...(check === undefined ? {} : { targetCheck: check }),
      timeoutMs,
      ...(proves ? { proves: request.method, ...powerOnOf(request) } : {}),
    };
  }

  /** Handles the result of an attempt. Late results are ignored, as they say nothing about a newer request. */
  handleResult(attemptId: number, ok: boolean, problem: string, nowMs: number): void {
    const running = this.#running.get(attemptId);
    if (!running) return;
    this.#running.delete(attemptId);
    const { request, host, timeoutAtMs } = running;
    // A node that was to fence itself but still responds has not been fenced.
    const alive = ok && host === request.order.target && request.order.action !== 'on';
    const { step } = request;
    request.recordResult(ok && !alive, alive ? `${host} is still responding` : problem, nowMs >= timeoutAtMs);
    this.#delayNewStep(request, step, nowMs);
    this.#finishIfDone(request, nowMs);
  }

  /** Returns whether the target is fencing itself, so that it may restart before any result arrives. */
  isSelfFencing(target: string): boolean {
    for (const { request, host } of this.#running.values())
      if (host === target && request.order.target === target) return true;
    return false;
  }

  /** Returns the devices that an order would use, grouped by level. */
  levelsOf(tried: TriedOrder): DeviceLevel[] {
    const state = this.#options.stateOf(tried.target);
    return levelsFor({ ...tried, ...state, levels: this.#levels, devices: this.#devices });
  }

  takeOutcomes(): readonly FenceOutcome[] {
    const outcomes = this.#outcomes;
    if (outcomes.length > 0) this.#outcomes = [];
    return outcomes;
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    for (const request of this.#requests.values()) {
      if (!request.lifecycle.can('run') || !request.step) continue;
      if (this.#isBelowActionLimit(request.step.device)) soonestMs = Math.min(soonestMs, request.notBeforeMs);
    }
    return soonestMs;
  }

  #hostsOf(step: FenceStep, target: string): string[] {
    return this.#options.hostsOf(step, target).filter((host) => deviceOn(step.device, host));
  }

  #isBelowActionLimit(device: FenceDevice): boolean {
    if (device.actionLimit < 0) return true;
    let count = 0;
    for (const running of this.#running.values()) if (running.device === device.id) count++;
    return count < Math.max(1, device.actionLimit);
  }

  /** Applies the delay of the next device, if the request has moved on from a step. */
  #delayNewStep(request: FenceRequest, previous: FenceStep | undefined, nowMs: number): void {
    const { step, order } = request;
    if (step && step !== previous) request.notBeforeMs = nowMs + this.#deviceDelayMs(order, step.device);
  }

  #deviceDelayMs(order: FenceOrder, device: FenceDevice | undefined): number {
    if (!device || order.action === 'on' || order.skipsDeviceDelays) return 0;
    const [host = ''] = this.#hostsOf({ device, action: order.action }, order.target);
    const { delayBase, delayMaxMs } = deviceOn(device, host) ?? device;
    const baseMs = readDelayByTarget(delayBase, order.target);
    return baseMs + Math.max(0, delayMaxMs - baseMs) * this.#options.random();
  }

  #finishIfDone(request: FenceRequest, nowMs: number): void {
    const { order } = request;
    if (!request.isFinished || this.#requests.get(order.target) !== request) return;
    const ok = request.lifecycle.state === 'proven';
    this.#requests.delete(order.target);
    if (ok) this.backOff.forget(order.target);
    else this.backOff.failed(order.target, nowMs);
    const reason = ok ? 'confirmed by the fence device' : request.problem;
    const tookMs = Math.round(nowMs - request.startedAtMs);
    const { method, devices: device } = request;
    this.#outcomes.push({ order, ok, method, device, reason, tookMs, ...(ok && powerOnOf(request)) });
  }
}

function powerOnOf({ powerOn }: FenceRequest): Pick<FenceOutcome, 'powerOn'> {
  return powerOn.length > 0 ? { powerOn } : {};
}
