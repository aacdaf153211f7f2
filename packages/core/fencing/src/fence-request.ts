import { devicesToSwitchOn, type FenceStep, levelSteps, settingsOf } from './device-actions.ts';
import type { ConfirmationMethod } from './fence-confirmation.ts';
import type { FenceAction } from './fence-device.ts';
import type { FenceLifecycle } from './fence-machine.ts';
import type { DeviceLevel } from './fence-topology.ts';
import { HostRotation } from './host-rotation.ts';

/** An order to fence one incarnation of the target. */
export interface FenceOrder {
  readonly id: string;
  readonly target: string;
  readonly targetIncarnation: number;
  readonly action: FenceAction;
  /** Head start for the target, added to device delays (`priority-fencing-delay`). Milliseconds. */
  readonly delayMs: number;
  /** Whether the requester's own delay replaces `pcmk_delay_base` and `pcmk_delay_max`. */
  readonly skipsDeviceDelays?: boolean;
  readonly requestedBy: string;
  readonly reason: string;
}

/** Returns the nodes that can currently run a step, best first. */
export type HostsOf = (step: FenceStep) => readonly string[];

/** State machine of one fence request across levels, devices, executing nodes and retries. No I/O. */
export class FenceRequest {
  readonly order: FenceOrder;
  readonly #levels: readonly DeviceLevel[];
  readonly #hostsOf: HostsOf;
  readonly lifecycle: FenceLifecycle;
  #level = 0;
  #steps: FenceStep[] = [];
  #at = 0;
  #rounds = new HostRotation();
  #host = '';
  /** Time at which the first step of the current level was last started. */
  startedAtMs = 0;
  /** A human-readable description of the last error. */
  problem = '';
  /** The earliest time at which the current step may run. */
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
    this.#levels = levels;
    this.#hostsOf = hostsOf;
    this.notBeforeMs = notBeforeMs;
    if (this.#levels.length === 0) {
      this.problem = 'no fence device can fence this node';
      this.lifecycle.send('exhausted');
    } else {
      this.#enterLevel();
    }
  }

  get isFinished(): boolean {
    return !this.lifecycle.can('next');
  }

  /** The step that is due or running. */
  get step(): FenceStep | undefined {
    return this.isFinished ? undefined : this.#steps[this.#at];
  }

  /** Comma-separated ids of the current level's devices. After success, these are the ones that fenced the target. */
  get devices(): string {
    return [...new Set(this.#steps.map(({ device }) => device.id))].join(',');
  }

  get method(): ConfirmationMethod {
    if (this.#steps.every(({ device }) => device.traits.effect !== 'power')) return 'fabric';
    return this.#steps.some(({ action }) => action === 'reboot') ? 'reset' : 'off';
  }

  /** The devices that are left off by the current level, although the order is a reboot. */
  get powerOn(): readonly string[] {
    return this.order.action === 'reboot' ? devicesToSwitchOn(this.#steps) : [];
  }

  /** Whether success of the current step would confirm the fencing. */
  get completes(): boolean {
    return this.#at === this.#steps.length - 1;
  }

  /** Returns the node that should run the current step, or undefined if no candidate remains. */
  nextHost(): string | undefined {
    const { step } = this;
    return step && this.#rounds.next(this.#hostsOf(step), settingsOf(step).attempts);
  }

  markStarted(host: string, nowMs: number): void {
    if (this.#at === 0) this.startedAtMs = nowMs;
    this.#host = host;
    this.#rounds.markStarted(host);
    this.lifecycle.send('run');
  }

  /**
   * Records the result of a run. `ok` must be true only if the agent reported success; a timeout or an unknown result
   * is a failure (rule 8). `silent` means that no result arrived in time.
   */
  recordResult(ok: boolean, problem: string, silent = false): void {
    if (!this.lifecycle.can('confirmed')) return;
    if (silent) this.#rounds.markTimedOut(this.#host);
    if (ok) {
      this.#stepDone();
      return;
    }
    this.problem = problem;
    if (this.nextHost() !== undefined) this.lifecycle.send('next');
    else this.#nextLevel();
  }

  /** Abandons the current step because no node can run it. */
  unrunnable(): void {
    if (this.problem === '') this.problem = 'no node can run the fence agent';
    this.#nextLevel();
  }

  #stepDone(): void {
    this.#at++;
    this.#rounds = new HostRotation();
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
    this.#rounds = new HostRotation();
  }
}
