import type { Lifecycle } from '../lifecycle/lifecycle-machine.ts';
import type { HandsOff } from '../replicated/hands-off.ts';
import type { Replica } from '../replicated/replica.ts';

/**
 * Rule 21: the one answer to "may this node act by itself now?". Everything that acts without a transition asks here.
 * The answer follows from what the node is doing (its lifecycle) and from what the configuration leaves alone.
 */
export class Autonomy {
  readonly #replica: Replica;
  readonly #lifecycle: Lifecycle;
  readonly #handsOff: HandsOff;

  constructor(replica: Replica, lifecycle: Lifecycle, handsOff: HandsOff) {
    this.#replica = replica;
    this.#lifecycle = lifecycle;
    this.#handsOff = handsOff;
  }

  /** True if this node may try to become the only voter. Claiming a witness object disturbs nothing by itself. */
  get mayBreakTie(): boolean {
    return this.#lifecycle.state !== 'fenced' && !this.#replica.state.stopAll;
  }

  /** True if this node may fence the other one of two voters. */
  get mayFenceInTie(): boolean {
    return this.mayBreakTie && !this.isFencingSuspended;
  }

  /** True if no node could take over a resource, so that fencing would only stop services. */
  get isFencingSuspended(): boolean {
    const hosts = [...this.#replica.state.members.values()].filter(({ witness }) => !witness);
    return hosts.every(({ name }) => this.#handsOff.coversNode(name));
  }

  /** Rule 14: a node that is shutting down lets the node that stays win a tie. */
  get yieldsInTie(): boolean {
    return this.#lifecycle.isShuttingDown;
  }

  /** True if the watchdog may reset this node. */
  get maySelfFence(): boolean {
    return !this.#handsOff.coversNode(this.#replica.consensus.self);
  }

  /** True if this node must stop every exclusive instance at once: it counts as fenced, whatever is in maintenance. */
  get mustStopAll(): boolean {
    return this.#lifecycle.state === 'fenced';
  }

  /** True if the leader may clear the failures of an instance on a node in order to start it again. */
  mayRetryStart(instance: string, node: string): boolean {
    return !this.#handsOff.coversInstance(instance, node);
  }

  /** True if this node may stop or demote the instance without a command from a leader. */
  mayStop(instance: string): boolean {
    return this.mustStopAll || !this.#handsOff.coversInstance(instance, this.#replica.consensus.self);
  }
}
