import type { FenceAction } from './fence-device.ts';
import type { FenceLifecycle } from './fence-machine.ts';
import { type FenceStep, levelSteps } from './fence-plan.ts';
import type { ProofMethod } from './fence-proof.ts';
import type { DeviceLevel } from './fence-topology.ts';
import { HostRounds } from './host-rounds.ts';

/** Order to put this incarnation of the target out of action. */
export interface FenceOrder {
  readonly id: string;
  readonly target: string;
  readonly targetIncarnation: number;
  readonly action: FenceAction;
  /** Head start for the other side, beside the devices' own delays (`priority-fencing-delay`). Milliseconds. */
  readonly delayMs: number;
  readonly requestedBy: string;
  readonly reason: string;
}

/** Members that may run the agent of a step now, the best first. */
export type HostsOf = (step: FenceStep) => readonly string[];

/** One request on its way through levels, devices, members that run the agent, and retries. Pure. */
export class FenceRequest {
  readonly order: FenceOrder;
  readonly #levels: readonly DeviceLevel[];
  readonly #hostsOf: HostsOf;
  readonly lifecycle: FenceLifecycle;
  #level = 0;
  #steps: FenceStep[] = [];
  #at = 0;
  #rounds = new HostRounds();
  #host = '';
  /** Time at which the first step of the present level was run last. */
  begunAtMs = 0;
  /** The last thing that went wrong, for people. */
  problem = '';
  /** Not before this moment may the present step run. */
  notBeforeMs: number;

  constructor(
    order: FenceOrder,
    lifecycle: FenceLifecycle,
    {
      levels,
      hostsOf,
      notBeforeMs,
    }: { levels: readonly DeviceLevel[]; hostsOf: HostsOf; notBeforeMs: number },
  ) {
    this.order = order;
    this.lifecycle = lifecycle.send('begin');
    this.#levels = order.action === 'on' ? levels : levels.filter(endsSomething);
    this.#hostsOf = hostsOf;
    this.notBeforeMs = notBeforeMs;
    if (this.#levels.length === 0) {
      this.problem = 'no fence device can act on this target';
      this.lifecycle.send('exhausted');
    } else {
      this.#enterLevel();
    }
  }

  get ended(): boolean {
    return !this.lifecycle.can('next');
  }

  /** The run that is due, or under way. */
  get step(): FenceStep | undefined {
    return this.ended ? undefined : this.#steps[this.#at];
  }

  /** Devices of the level that gave the proof. */
  get devices(): string {
    return [...new Set(this.#steps.map(({ device }) => device.id))].join(',');
  }

  get method(): ProofMethod {
    if (this.#steps.every(({ device }) => device.traits.effect !== 'power')) return 'fabric';
    return this.#steps.some(({ action }) => action === 'reboot') ? 'reset' : 'off';
  }

  /** True if the success of the present step is all that the proof still needs. */
  get completes(): boolean {
    const step = this.#steps[this.#at];
    return step?.proves === true && !this.#steps[this.#at + 1]?.proves;
  }

  /** The member that is to run the present step; undefined: nobody is left who could. */
  nextHost(): string | undefined {
    const { step } = this;
    return step && this.#rounds.next(this.#hostsOf(step), step.device.actions[step.action].attempts);
  }

  /** The run of the present step has begun on a member. */
  begun(host: string, nowMs: number): void {
    if (this.#at === 0) this.begunAtMs = nowMs;
    this.#host = host;
    this.#rounds.begun(host);
    this.lifecycle.send('run');
  }

  /**
   * The run has ended. `ok` only when the agent said so: timeout and unknown are failures (rule 8). `silent`: no answer
   * came in time.
   */
  answered(ok: boolean, problem: string, silent = false): void {
    if (!this.lifecycle.can('confirmed')) return;
    if (silent) this.#rounds.gaveNoAnswer(this.#host);
    if (ok) {
      this.#stepDone();
      return;
    }
    this.problem = problem;
    if (this.#steps[this.#at]?.proves && this.nextHost() !== undefined) this.lifecycle.send('next');
    else this.#giveUpStep();
  }

  /** Nobody can run the present step. */
  unrunnable(): void {
    if (this.problem === '') this.problem = 'no member can run the fence agent';
    this.#giveUpStep();
  }

  /** With everything off the target is dead; whether it is switched on again does not matter for the proof. */
  #giveUpStep(): void {
    if (this.#steps[this.#at]?.proves) this.#nextLevel();
    else this.lifecycle.send('skipPowerOn');
  }

  #stepDone(): void {
    this.#at++;
    this.#rounds = new HostRounds();
    this.lifecycle.send(this.#steps[this.#at] === undefined ? 'confirmed' : 'next');
  }

  #nextLevel(): void {
    this.#level++;
    if (this.#level >= this.#levels.length) {
      this.lifecycle.send('exhausted');
    } else {
      this.#enterLevel();
      this.lifecycle.send('next');
    }
  }

  #enterLevel(): void {
    this.#steps = levelSteps(this.#levels[this.#level] ?? [], this.order.action);
    this.#at = 0;
    this.#rounds = new HostRounds();
  }
}

/** To look at something, or to tell somebody, ends no machine, however well it went. */
function endsSomething(level: DeviceLevel): boolean {
  return level.some(({ traits }) => traits.effect !== 'nothing');
}
