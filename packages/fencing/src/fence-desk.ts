import type { FencingLevel } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import { BackOff, type TriedOrder } from './back-off.ts';
import { type FenceDevice, targetCheck, targetName } from './fence-device.ts';
import { FenceLifecycle } from './fence-machine.ts';
import type { FenceStep } from './fence-plan.ts';
import type { ProofMethod } from './fence-proof.ts';
import { type FenceOrder, FenceRequest } from './fence-request.ts';
import { type DeviceLevel, levelsFor } from './fence-topology.ts';
import { readDelayByTarget } from './host-argument.ts';

/** One agent run that the caller has to have made. */
export interface FenceAttempt {
  readonly attemptId: number;
  /** The member that is to make it; empty: the caller itself. */
  readonly host: string;
  readonly target: string;
  readonly targetIncarnation: number;
  readonly device: FenceDevice;
  readonly agentAction: string;
  /** Name that the device has for the target. */
  readonly targetName: string;
  /** Question that the agent is asked first, so that its success proves something; absent: nothing. */
  readonly targetCheck?: 'list' | 'status';
  readonly timeoutMs: number;
  /** Present when its success is all that the proof still needs. */
  readonly proves?: ProofMethod;
}

/** Result of a request. `ok` is proof; anything else is not. */
export interface FenceOutcome {
  readonly order: FenceOrder;
  readonly ok: boolean;
  readonly method: ProofMethod;
  readonly device: string;
  readonly reason: string;
  /** From the first run of what ended it until the answer. Absent: not known. Milliseconds. */
  readonly tookMs?: number;
}

/** Draws and waits of a desk. */
export interface FenceDeskOptions {
  /** Draw in [0, 1) for `pcmk_delay_max`. */
  readonly random: () => number;
  /** Wait before a target is tried again after a failed request; doubles each time. Milliseconds, default 500. */
  readonly backOffMs?: number;
  /** Upper bound of that wait. Milliseconds, default 30,000. */
  readonly backOffMaxMs?: number;
  /** Added to an agent's timeout before its answer counts as lost. Milliseconds, default 2,000. */
  readonly answerGraceMs?: number;
  /** False if the caller's own delay replaces `pcmk_delay_base` and `pcmk_delay_max`. Default: true. */
  readonly deviceDelays?: boolean;
  /** Members that may run the agent of a step about a target now, the best first. Default: the caller itself. */
  readonly hostsOf?: (step: FenceStep, target: string) => readonly string[];
}

interface Running {
  readonly request: FenceRequest;
  readonly device: string;
  readonly host: string;
  readonly deadlineMs: number;
  /** From here on the agent itself has run out of time. */
  readonly timeoutAtMs: number;
}

const CALLER: readonly string[] = [''];

/** All fence requests of one leader: delays, retries, action limits, back-off. Pure; time comes in as arguments. */
export class FenceDesk {
  readonly #options: Required<FenceDeskOptions>;
  #devices: readonly FenceDevice[] = [];
  #levels: readonly FencingLevel[] = [];
  readonly #requests = new Map<string, FenceRequest>();
  readonly #running = new Map<number, Running>();
  /** Waits after failed requests. */
  readonly backOff: BackOff;
  #outcomes: FenceOutcome[] = [];
  #nextAttempt = 1;

  constructor(options: FenceDeskOptions) {
    this.#options = {
      backOffMs: 500,
      backOffMaxMs: 30_000,
      answerGraceMs: 2000,
      deviceDelays: true,
      hostsOf: () => CALLER,
      ...options,
    };
    this.backOff = new BackOff(this.#options.backOffMs, this.#options.backOffMaxMs);
  }

  /** Takes over a changed configuration. Only a target about which something else would be done now is tried sooner. */
  configure(devices: readonly FenceDevice[], levels: readonly FencingLevel[]): void {
    if (this.#devices === devices && this.#levels === levels) return;
    this.#devices = devices;
    this.#levels = levels;
    this.backOff.reconfigured((tried) => this.levelsOf(tried));
  }

  get configured(): boolean {
    return this.#devices.length > 0;
  }

  /** Requests not ended yet. */
  pending(): readonly FenceOrder[] {
    return [...this.#requests.values()].map(({ order }) => order);
  }

  isPending(target: string): boolean {
    return this.#requests.has(target);
  }

  /** Action under way against a target; undefined: none. */
  pendingAction(target: string): FenceOrder['action'] | undefined {
    return this.#requests.get(target)?.order.action;
  }

  /** After failures: when this target may be tried again. */
  retryAtMs(target: string): number {
    return this.backOff.retryAtMs(target);
  }

  /** Takes an order. One request per target at a time: returns false when one is under way or it must wait. */
  request(
    order: FenceOrder,
    attributes: ReadonlyMap<string, string>,
    nowMs: number,
    lifecycle = new FenceLifecycle(),
  ): boolean {
    if (this.#requests.has(order.target) || this.retryAtMs(order.target) > nowMs) return false;
    const { target, action } = order;
    const tried = { target, action, attributes };
    const levels = this.levelsOf(tried);
    const request = new FenceRequest(order, lifecycle, {
      levels,
      hostsOf: (step) => this.#options.hostsOf(step, target),
      notBeforeMs: nowMs + order.delayMs + this.#deviceDelayMs(order, levels),
    });
    this.backOff.trying(tried, levels);
    this.#requests.set(target, request);
    this.#settle(request, nowMs);
    return true;
  }

  /** Gives up a request: the target proved itself gone some other way, or this member leads no more. */
  cancel(target: string): void {
    this.#requests.delete(target);
    for (const [id, running] of this.#running) {
      if (running.request.order.target === target) this.#running.delete(id);
    }
  }

  /** Forgets past failures of a target, as an operator's cleanup does. */
  forgive(target: string): void {
    this.backOff.forget(target);
  }

  /** Runs that are due now. */
  takeAttempts(nowMs: number): FenceAttempt[] {
    const attempts: FenceAttempt[] = [];
    for (const request of [...this.#requests.values()]) {
      for (let { step } = request; request.lifecycle.can('run') && step; step = request.step) {
        if (request.notBeforeMs > nowMs || !this.#admits(step.device)) break;
        const host = request.nextHost();
        if (host === undefined) request.unrunnable();
        else attempts.push(this.#begin(request, step, host, nowMs));
      }
      this.#settle(request, nowMs);
    }
    return attempts;
  }

  #begin(request: FenceRequest, { device, action }: FenceStep, host: string, nowMs: number): FenceAttempt {
    const { target, targetIncarnation } = request.order;
    const { agentAction, timeoutMs } = device.actions[action];
    const attemptId = this.#nextAttempt++;
    const timeoutAtMs = nowMs + timeoutMs;
    const deadlineMs = timeoutAtMs + this.#options.answerGraceMs;
    this.#running.set(attemptId, { request, device: device.id, host, deadlineMs, timeoutAtMs });
    const proves = request.completes && action !== 'on';
    request.begun(host, nowMs);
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
      ...(proves ? { proves: request.method } : {}),
    };
  }

  /** The answer to an attempt. Unknown attempts are ignored: late answers prove nothing about a newer request. */
  answer(attemptId: number, ok: boolean, problem: string, nowMs: number): void {
    const running = this.#running.get(attemptId);
    if (!running) return;
    this.#running.delete(attemptId);
    const { request, host, timeoutAtMs } = running;
    // Whoever was to end itself and still answers has not ended.
    const alive = ok && host === request.order.target && request.order.action !== 'on';
    request.answered(ok && !alive, alive ? `${host} still answers` : problem, nowMs >= timeoutAtMs);
    this.#settle(request, nowMs);
  }

  /** True if the target was told to end itself, so that its next life may come before any answer. */
  endsItself(target: string): boolean {
    for (const { request, host } of this.#running.values())
      if (host === target && request.order.target === target) return true;
    return false;
  }

  /** Devices that an order would use, level by level. */
  levelsOf(tried: TriedOrder): DeviceLevel[] {
    return levelsFor({ ...tried, levels: this.#levels, devices: this.#devices });
  }

  /** Counts runs without an answer as failed. */
  tick(nowMs: number): void {
    for (const [id, { deadlineMs }] of [...this.#running]) {
      if (deadlineMs <= nowMs) this.answer(id, false, 'the fence agent gave no answer in time', nowMs);
    }
  }

  takeOutcomes(): readonly FenceOutcome[] {
    const outcomes = this.#outcomes;
    if (outcomes.length > 0) this.#outcomes = [];
    return outcomes;
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    for (const { deadlineMs } of this.#running.values()) soonestMs = Math.min(soonestMs, deadlineMs);
    for (const request of this.#requests.values()) {
      if (!request.lifecycle.can('run') || !request.step) continue;
      if (this.#admits(request.step.device)) soonestMs = Math.min(soonestMs, request.notBeforeMs);
    }
    return soonestMs;
  }

  #admits(device: FenceDevice): boolean {
    if (device.actionLimit < 0) return true;
    let count = 0;
    for (const running of this.#running.values()) if (running.device === device.id) count++;
    return count < Math.max(1, device.actionLimit);
  }

  #deviceDelayMs(order: FenceOrder, levels: readonly (readonly FenceDevice[])[]): number {
    const first = levels[0]?.[0];
    if (!first || order.action === 'on' || !this.#options.deviceDelays) return 0;
    const baseMs = readDelayByTarget(first.delayBase, order.target);
    return baseMs + Math.max(0, first.delayMaxMs - baseMs) * this.#options.random();
  }

  #settle(request: FenceRequest, nowMs: number): void {
    const { order } = request;
    if (!request.ended || this.#requests.get(order.target) !== request) return;
    const ok = request.lifecycle.state === 'proven';
    this.#requests.delete(order.target);
    if (ok) this.backOff.forget(order.target);
    else this.backOff.failed(order.target, nowMs);
    const reason = ok ? 'the device confirmed it' : request.problem;
    const tookMs = Math.round(nowMs - request.begunAtMs);
    this.#outcomes.push({ order, ok, method: request.method, device: request.devices, reason, tookMs });
  }
}
