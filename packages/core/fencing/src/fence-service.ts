import type { FencingLevel } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import { type AgentCommand, attemptCommand, checkCommand } from './agent-command.ts';
import { type AgentRun, AgentRuns, type RunPorts, type RunResult } from './agent-runs.ts';
import type { TriedOrder } from './back-off.ts';
import type { FenceStep } from './device-actions.ts';
import { deviceOn } from './device-rules.ts';
import type { FenceDevice } from './fence-device.ts';
import type { FenceLifecycle } from './fence-machine.ts';
import type { FenceOrder } from './fence-request.ts';
import { type FenceOutcome, FenceScheduler } from './fence-scheduler.ts';

/** The pause before devices that did not respond are checked again, in milliseconds. */
const CHECK_PAUSE_MS = 1000;

import type { TargetState } from './fence-topology.ts';

/** What the service needs of its node. */
export interface ServicePorts extends RunPorts {
  /** Generator of random numbers in [0, 1), for `pcmk_delay_max`. */
  readonly random: () => number;
  readonly setup: {
    readonly devices: readonly FenceDevice[];
    readonly topology: readonly FencingLevel[];
    attributesOf(target: string): TriedOrder['attributes'];
    stateOf(target: string): TargetState;
  };
  /** Says that an order or a check has ended. */
  wake(): void;
}

/** Whoever orders fencing: the leader, or one of two voters in a tie. */
export interface Requester {
  /**
   * In a tie this node runs every agent itself. Its turn replaces the delays of the devices, which would reorder the
   * turns (rule 14). It retries only a device that responds, and keeps doing so at short intervals.
   */
  readonly isTie: boolean;
  /** Returns the nodes that can run a step against a target, best first. */
  hostsOf(step: FenceStep, target: string): readonly string[];
  /** Whether an order goes on after an agent has failed, with a retry or the next level. Default: it does. */
  mayRetry?(): boolean;
  /** Receives the outcome of each order that has not been cancelled. */
  ended(outcome: FenceOutcome): void;
}

interface OpenOrder {
  readonly requester: Requester;
  run?: AgentRun;
  /** Whether the latest agent has failed. */
  hasFailed?: boolean;
}

/** The checks of a target's devices that precede a retry. */
interface Check {
  readonly runs: Set<AgentRun>;
  hasResponse: boolean;
  /** When to go on; Infinity while the devices are being asked. */
  untilMs: number;
}

/**
 * All fencing of one node, as the leader and in a tie. It carries out orders through the levels and devices, backs off
 * after a failure, and checks the devices before a retry. Whether a node may be fenced is not decided here.
 */
export class FenceService {
  readonly runs: AgentRuns;
  readonly #ports: ServicePorts;
  readonly #scheduler: FenceScheduler;
  readonly #orders = new Map<string, OpenOrder>();
  readonly #checks = new Map<string, Check>();

  constructor(ports: ServicePorts) {
    this.#ports = ports;
    this.runs = new AgentRuns(ports);
    this.#scheduler = new FenceScheduler({
      random: ports.random,
      stateOf: (target) => ports.setup.stateOf(target),
      hostsOf: (step, target) => {
        const { requester, hasFailed } = this.#orders.get(target) ?? {};
        if (!requester || (hasFailed && requester.mayRetry?.() === false)) return [];
        return requester.hostsOf(step, target);
      },
    });
  }

  /** What callers may know of the orders in progress, and the backoff after failed ones. */
  get queue(): Pick<FenceScheduler, 'backOff' | 'isPending' | 'isRunning' | 'isSelfFencing' | 'problemOf'> {
    const { devices, topology } = this.#ports.setup;
    this.#scheduler.configure(devices, topology);
    return this.#scheduler;
  }

  /** Accepts an order, and runs it at the next `advance`. Returns false if the target has one or is in backoff. */
  order(order: FenceOrder, requester: Requester, lifecycle?: FenceLifecycle): boolean {
    const { target } = order;
    const nowMs = this.#ports.nowMs();
    if (this.#orders.has(target) || this.queue.backOff.retryAtMs(target) > nowMs) return false;
    this.cancelCheck(target);
    this.#orders.set(target, { requester });
    const own = requester.isTie ? { ...order, skipsDeviceDelays: true } : order;
    return this.#scheduler.request(own, this.#ports.setup.attributesOf(target), nowMs, lifecycle);
  }

  /** Withdraws a requester's order. */
  cancel(target: string, requester: Requester): void {
    const order = this.#orders.get(target);
    if (order && order.requester !== requester) return;
    order?.run?.cancel();
    this.#orders.delete(target);
    this.#scheduler.cancel(target);
    this.cancelCheck(target);
  }

  /** Forgets what this node has ordered as the leader, and what has failed. Agents that are fencing go on. */
  stepDown(): void {
    this.runs.stepDown();
    for (const [target, { requester }] of this.#orders) if (!requester.isTie) this.cancel(target, requester);
    for (const target of this.#checks.keys()) this.cancelCheck(target);
    this.#scheduler.backOff.forget();
  }

  /**
   * Checks a target's devices after a failed order, and returns when the order may be repeated; Infinity while that is
   * not known. A device often responds again because the network is back, such as a switch that had cut off the target
   * too. The target then gets `graceMs` to reconnect, since a blind retry would fence a healthy node at that moment.
   */
  retryAtMs(target: string, requester: Requester, devices: readonly FenceDevice[], graceMs: number): number {
    const known = this.#checks.get(target);
    const isUnanswered = (check: Check) => requester.isTie && !check.hasResponse;
    const isDue = !known || (isUnanswered(known) && this.#ports.nowMs() >= known.untilMs);
    const check = isDue ? this.#startCheck(target, requester, devices, graceMs) : known;
    return isUnanswered(check) ? NEVER : Math.max(check.untilMs, this.queue.backOff.retryAtMs(target));
  }

  /** Ends the checks of a target's devices, because many devices allow only one session at a time. */
  cancelCheck(target: string): void {
    for (const run of this.#checks.get(target)?.runs ?? []) run.cancel();
    this.#checks.delete(target);
  }

  /** Runs the agents that are due, and passes on the outcomes. */
  advance(): void {
    this.runs.advance();
    if (this.#orders.size === 0) return;
    for (const attempt of this.#scheduler.takeAttempts(this.#ports.nowMs())) {
      const order = this.#orders.get(attempt.target);
      if (!order) continue;
      order.run = this.#run(order.requester, attempt.host, attemptCommand(attempt), ({ ok, problem }) => {
        order.hasFailed = !ok;
        this.#scheduler.handleResult(attempt.attemptId, ok, problem, this.#ports.nowMs());
      });
    }
    for (const outcome of this.#scheduler.takeOutcomes()) {
      const { requester } = this.#orders.get(outcome.order.target) ?? {};
      this.#orders.delete(outcome.order.target);
      requester?.ended(outcome);
      this.#ports.wake();
    }
  }

  nextDeadlineMs(): number {
    const pauses = [...this.#checks.values()].map(({ untilMs }) => untilMs);
    const nowMs = this.#ports.nowMs();
    return Math.min(
      this.runs.nextDeadlineMs(),
      this.#scheduler.nextDeadlineMs(),
      ...pauses.filter((atMs) => atMs > nowMs),
    );
  }

  #startCheck(target: string, requester: Requester, devices: readonly FenceDevice[], graceMs: number): Check {
    const check: Check = { runs: new Set(), hasResponse: false, untilMs: NEVER };
    // A leader tries a device that does not respond nevertheless. That is as harmless as a check.
    const giveUp = () => {
      check.untilMs = this.#ports.nowMs() + (requester.isTie ? CHECK_PAUSE_MS : 0);
    };
    for (const configured of new Set(devices)) {
      const host = requester
        .hostsOf({ device: configured, action: 'reboot' }, target)
        .find((name) => name !== target);
      if (host === undefined) continue;
      const device = deviceOn(configured, host) ?? configured;
      const timeoutMs = requester.isTie ? device.tieMonitorTimeoutMs : device.monitor.timeoutMs;
      const run = this.#run(requester, host, checkCommand(device, host, timeoutMs), ({ ok }) => {
        check.runs.delete(run);
        if (ok) {
          Object.assign(check, { hasResponse: true, untilMs: this.#ports.nowMs() + graceMs });
          for (const other of check.runs) other.cancel();
        } else if (check.runs.size === 0) giveUp();
        this.#ports.wake();
      });
      check.runs.add(run);
    }
    if (check.runs.size === 0) giveUp();
    this.#checks.set(target, check);
    return check;
  }

  #run(
    { isTie }: Requester,
    host: string,
    command: AgentCommand,
    done: (result: RunResult) => void,
  ): AgentRun {
    return isTie ? this.runs.runHere(command, done) : this.runs.order(host, command, done);
  }
}
