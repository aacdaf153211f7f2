import { canFence } from '@holdfast/fencing';
import type { NodeContext } from '../node-context.ts';

/** Level since which a forced recovery takes back what the log says of watchdogs. */
const WATCHDOGS_TAKEN_BACK_LEVEL = 2;
/** Level since which no leader recovers without proof while the cluster is in maintenance. */
const UNSAFE_SUSPENDED_LEVEL = 7;

/**
 * Terms on which others start elsewhere what runs on this member (rule 15). Where they need a power device's proof, or
 * a person's word, stopping here wins nothing: it only takes the service away from those who can still reach it.
 */
export class TakeoverTerms {
  readonly #context: NodeContext;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /**
   * Rule 11: whether the end of this member's watchdog time may be taken as proof. Never where nobody can decide anything
   * without this member's vote: one of two voters goes on alone only after a proof of another kind.
   */
  get watchdogCounts(): boolean {
    const { consensus, state } = this.#context.replica;
    return !consensus.isIndispensable || state.featureLevel < WATCHDOGS_TAKEN_BACK_LEVEL;
  }

  /** Rule 17's opt-out: others go on once this member's lease has ended. */
  get withoutProof(): boolean {
    const { consensus, facts, state } = this.#context.replica;
    if (!facts.value('unsafe-recovery') || consensus.isIndispensable) return false;
    return facts.unsafeTerms !== null || state.featureLevel < UNSAFE_SUSPENDED_LEVEL;
  }

  /** True if others may go on by time, or by fencing that leaves running what runs here. */
  needsStop(watchdogArmed: boolean): boolean {
    if (watchdogArmed && this.watchdogCounts) return true;
    if (this.withoutProof) return true;
    return !this.#context.replica.consensus.isIndispensable && this.#isFencedByFabric();
  }

  /** Rule 18: a device that cuts off storage or network does not end what it does not feed. */
  #isFencedByFabric(): boolean {
    const { fenceSetup, options } = this.#context;
    return fenceSetup.devices.some(
      (device) => device.traits.effect === 'fabric' && canFence(device, options.name),
    );
  }
}
