import { OCF } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { SeededRandom } from '../world/random.ts';
import { DlmKeeper, type DlmWorld } from './dlm-keeper.ts';
import type { DlmKernel } from './dlm-kernel.ts';

const POLL_MS = 50;

/**
 * The agent ocf:holdfast:dlm of one host. Its stop also does the work of the filesystem resources that would stop
 * before it: it unmounts every lockspace, and gives up a mount that still waits.
 */
export class DlmAgent {
  readonly #world: DlmWorld;
  readonly #host: string;
  readonly #random: SeededRandom;
  /** The newest controller. After an exit it stays here, because its kernel may still have lockspaces. */
  #keeper: DlmKeeper | undefined;
  /** When a stop last found a lockspace. This expires by itself, because a stop may die with its daemon. */
  #stoppingAtMs = Number.NEGATIVE_INFINITY;

  constructor(world: DlmWorld, host: string, random: SeededRandom) {
    this.#world = world;
    this.#host = host;
    this.#random = random;
  }

  /** The kernel, while its controller is ready and no stop is in progress. */
  get kernel(): DlmKernel | undefined {
    const isStopping = this.#world.queue.nowMs - this.#stoppingAtMs < 2 * POLL_MS;
    return this.#keeper?.isReady && !isStopping ? this.#keeper.kernel : undefined;
  }

  /** Runs an action, and passes its exit code to `finish` unless the daemon exits first. */
  run({ operation, timeoutMs }: AgentRun, finish: (rcCode: number) => void): void {
    const { queue } = this.#world;
    const host = this.#world.host(this.#host);
    const { generation } = host;
    const deadlineMs = queue.nowMs + timeoutMs - 2 * POLL_MS;
    const poll = (): void => {
      if (host.generation !== generation) return;
      const rcCode = this.#attempt(operation);
      if (rcCode === undefined && queue.nowMs < deadlineMs) queue.after(POLL_MS, poll);
      else finish(rcCode ?? OCF.error);
    };
    queue.after(1 + this.#random.exponential(POLL_MS), poll);
  }

  daemonDied(): void {
    this.#keeper?.daemonDied();
  }

  powerLost(): void {
    this.#discardKeeper();
  }

  /** Returns the exit code of an action, or undefined while the action must wait. */
  #attempt(operation: string): number | undefined {
    if (operation === 'start') return this.#start();
    if (operation === 'stop') return this.#stop();
    return this.#keeper?.isRunning ? OCF.ok : OCF.notRunning;
  }

  #start(): number | undefined {
    const known = this.#keeper;
    if (known?.isRunning) return known.isReady ? OCF.ok : undefined;
    if (known && known.kernel.lockspaces.size > 0) return OCF.error;
    this.#discardKeeper();
    const keeper = new DlmKeeper(this.#world, this.#host, this.#random);
    this.#keeper = keeper;
    this.#world.checkers.dlm.added(keeper.kernel);
    return undefined;
  }

  #stop(): number | undefined {
    const keeper = this.#keeper;
    if (!keeper || keeper.kernel.lockspaces.size === 0) {
      this.#discardKeeper();
      return OCF.ok;
    }
    if (!keeper.isRunning) return OCF.error;
    this.#stoppingAtMs = this.#world.queue.nowMs;
    for (const lockspace of keeper.kernel.lockspaces.values()) keeper.kernel.unmount(lockspace);
    return undefined;
  }

  #discardKeeper(): void {
    if (!this.#keeper) return;
    this.#keeper.kill();
    this.#world.checkers.dlm.gone(this.#keeper.kernel);
    this.#keeper = undefined;
  }
}
