import { isBelowFloor, type MaintenanceScope } from '@holdfast/cluster-state';
import type { Lifecycle } from '../lifecycle/lifecycle-machine.ts';
import type { Replica } from '../replicated/replica.ts';

/**
 * Decides whether this node may act on its own (rule 21). Every component that acts without a transition checks here.
 * The decision depends on the node's lifecycle state and on what is in maintenance or unmanaged.
 */
export class Autonomy {
  readonly #replica: Replica;
  readonly #lifecycle: Lifecycle;
  readonly #maintenance: MaintenanceScope;

  constructor(replica: Replica, lifecycle: Lifecycle, maintenance: MaintenanceScope) {
    this.#replica = replica;
    this.#lifecycle = lifecycle;
    this.#maintenance = maintenance;
  }

  /** Whether this node may try to become the sole voter. Claiming a witness object does not itself affect services. */
  get mayBreakTie(): boolean {
    const { state, consensus } = this.#replica;
    // A winner that cannot record its win would only have removed the node that can.
    return this.#lifecycle.state !== 'fenced' && !state.stopAll && !consensus.isDiskHung;
  }

  /** Whether this node may fence its peer in a tie of two voters. */
  get mayFenceInTie(): boolean {
    return this.mayBreakTie && !this.isFencingSuspended && !isBelowFloor(this.#replica.state);
  }

  /** Whether fencing is suspended: with all nodes in maintenance none can take over, so it would only stop services. */
  get isFencingSuspended(): boolean {
    const hosts = [...this.#replica.state.members.values()].filter(({ witness }) => !witness);
    return hosts.every(({ name }) => this.#maintenance.coversNode(name));
  }

  /** Whether this node lets its peer win a tie, which it does while shutting down (rule 14). */
  get yieldsInTie(): boolean {
    return this.#lifecycle.isShuttingDown;
  }

  /** True if the watchdog may reset this node. */
  get maySelfFence(): boolean {
    return !this.#maintenance.coversNode(this.#replica.consensus.self);
  }

  /** Whether this node counts as fenced and must stop every exclusive instance at once, even in maintenance. */
  get mustStopAll(): boolean {
    return this.#lifecycle.state === 'fenced';
  }

  /** True if an instance may be started again on a node, by a leader that clears its failures or by that node. */
  mayRetryStart(instance: string, node: string): boolean {
    return !this.#maintenance.coversInstance(instance, node);
  }

  /** True if this node may stop or demote the instance without a command from a leader. */
  mayStop(instance: string): boolean {
    return this.mustStopAll || !this.#maintenance.coversInstance(instance, this.#replica.consensus.self);
  }
}
