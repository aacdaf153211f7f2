import type { FenceResult, FenceRun } from '@holdfast/ports';
import type { EventQueue } from './event-queue.ts';
import type { SeededRandom } from './random.ts';

const SUPPLIES_PER_HOST = 2;

/** The agent that has metadata, so that the cluster carries out its reboots as `off` and `on`. */
export const SWITCHING_AGENT = 'fence_sim_switch';
const ACTIONS = ['on', 'off', 'reboot', 'status', 'list'].map((name) => `<action name="${name}"/>`).join('');
const PORT = '<parameter name="port"><content type="string"/></parameter>';
const METADATA = `<resource-agent name="${SWITCHING_AGENT}"><parameters>${PORT}</parameters><actions>${ACTIONS}</actions></resource-agent>`;

/** The outlets of hosts with redundant power supplies. A host loses power only while all of its outlets are off. */
class PowerSupplies {
  readonly #off = new Map<string, Set<string>>();

  switchOff(host: string, supply: string): void {
    this.#off.set(host, (this.#off.get(host) ?? new Set()).add(supply));
  }

  switchOn(host: string, supply: string): void {
    this.#off.get(host)?.delete(supply);
  }

  switchAllOn(host: string): void {
    this.#off.delete(host);
  }

  areAllOff(host: string): boolean {
    return this.#off.get(host)?.size === SUPPLIES_PER_HOST;
  }
}

/** Fault probabilities of a fence device, per request. */
export interface FenceFaults {
  /** The device reports failure and does nothing. */
  failure: number;
  /** The request times out and has no effect. */
  hang: number;
  /** The request times out, but the target loses power some time later. */
  late: number;
  /** The target loses power a second time some seconds later. */
  twice: number;
  meanDelayMs: number;
  /** Returns how long the device takes for an order, which it carries out even after a timeout. Default: the mean. */
  orderMs?: () => number;
  /** Hosts that cannot reach the device. */
  outOfReach: ReadonlySet<string>;
}

export const HEALTHY_FENCING: FenceFaults = {
  failure: 0,
  hang: 0,
  late: 0,
  twice: 0,
  meanDelayMs: 50,
  outOfReach: new Set(),
};

export interface PowerSwitch {
  isOn(host: string): boolean;
  reset(host: string, reason: string): void;
  /** Schedules power to return: soon after `reboot`, and later after `off`, as if switched on by hand. */
  scheduleBoot(host: string, action: string): void;
}

/** A simulated fence device that controls the power of all hosts. */
export class FenceDevice {
  faults: FenceFaults;
  /** Number of requests that actually cut a host's power, for the checkers. */
  executed = 0;
  /** The outlets, which are switched by fence devices that have the parameter `supply`. */
  readonly supplies = new PowerSupplies();
  /** The `ip` parameters of devices that fail every request. */
  readonly dead = new Set<string>();
  readonly #queue: EventQueue;
  readonly #random: SeededRandom;
  readonly #power: PowerSwitch;

  constructor(options: { queue: EventQueue; random: SeededRandom; faults: FenceFaults; power: PowerSwitch }) {
    this.#queue = options.queue;
    this.#random = options.random;
    this.faults = options.faults;
    this.#power = options.power;
  }

  /** @param from the host on which the agent runs */
  run(from: string, run: FenceRun, onResult: (result: FenceResult) => void): void {
    const startMs = this.#queue.nowMs;
    const finish = (rcCode: number | undefined, output = '') => {
      onResult({
        runId: run.runId,
        ...(rcCode === undefined ? {} : { rcCode }),
        timedOut: rcCode === undefined,
        execTimeMs: Math.round(this.#queue.nowMs - startMs),
        output,
      });
    };
    const delayMs = 1 + this.#random.exponential(this.faults.meanDelayMs);
    const isDead = this.dead.has(run.parameters.ip ?? '');
    if ((isDead || this.faults.outOfReach.has(from)) && run.action !== 'metadata') {
      this.#queue.after(delayMs, () => finish(1));
      return;
    }
    const { supply } = run.parameters;
    if (supply !== undefined && ['off', 'on', 'reboot'].includes(run.action)) {
      const fails = this.#random.chance(this.faults.failure);
      this.#queue.after(delayMs, () => {
        if (!fails) this.#switchSupply(run.target ?? '', supply, run.action);
        finish(fails ? 1 : 0);
      });
      return;
    }
    if (run.action !== 'off' && run.action !== 'reboot') {
      const isSwitch = run.agent === SWITCHING_AGENT;
      this.#queue.after(delayMs, () => {
        if (isSwitch && run.action === 'on') this.#power.scheduleBoot(run.target ?? '', 'reboot');
        finish(this.#queryExitCode(run), isSwitch && run.action === 'metadata' ? METADATA : '');
      });
      return;
    }
    const target = run.target ?? '';
    const orderMs = this.faults.orderMs?.();
    if (orderMs !== undefined) {
      this.#queue.after(orderMs, () => this.cut(target, run.action));
      this.#queue.after(Math.min(orderMs, run.timeoutMs), () =>
        finish(orderMs < run.timeoutMs ? 0 : undefined),
      );
    } else if (this.#random.chance(this.faults.failure)) {
      this.#queue.after(delayMs, () => finish(1));
    } else if (this.#random.chance(this.faults.hang)) {
      this.#queue.after(run.timeoutMs, () => finish(undefined));
    } else if (this.#random.chance(this.faults.late)) {
      this.#queue.after(run.timeoutMs, () => finish(undefined));
      this.#queue.after(run.timeoutMs + this.#random.exponential(3000), () => this.cut(target, run.action));
    } else {
      this.#queue.after(delayMs, () => {
        this.cut(target, run.action);
        finish(0);
      });
      if (this.#random.chance(this.faults.twice)) {
        this.#queue.after(delayMs + 1000 + this.#random.exponential(5000), () =>
          this.cut(target, run.action),
        );
      }
    }
  }

  #switchSupply(target: string, supply: string, action: string): void {
    if (action !== 'on') {
      this.supplies.switchOff(target, supply);
      if (this.supplies.areAllOff(target)) this.cut(target, 'reboot');
    }
    if (action === 'off') return;
    if (this.supplies.areAllOff(target)) this.#power.scheduleBoot(target, 'reboot');
    this.supplies.switchOn(target, supply);
  }

  #queryExitCode(run: FenceRun): number {
    if (run.action === 'status' && run.target) return this.#power.isOn(run.target) ? 0 : 2;
    return 0;
  }

  /** Cuts the target's power and schedules its boot according to the action. */
  cut(target: string, action: string): void {
    this.executed++;
    this.#power.reset(target, `fenced (${action})`);
    this.#power.scheduleBoot(target, action);
  }
}
