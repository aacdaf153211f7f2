import { canFence, variantsOf } from '@holdfast/fencing';
import type { Uses } from '../node-context.ts';

type Context = Uses<'options' | 'replica' | 'fenceSetup'>;

/**
 * The conditions under which other nodes may take over this node's resources (rule 15). If a takeover needs a
 * confirmation from a power fence device or an operator, stopping the resources here gains nothing: it only takes the
 * service away from clients that can still reach it.
 */
export class TakeoverConditions {
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * Whether expiry of this node's watchdog timeout may count as fencing (rule 11). It never does if there is no quorum
   * without this node: one of two voters continues alone only after another kind of confirmation.
   */
  get watchdogCounts(): boolean {
    return !this.#context.replica.consensus.isIndispensable;
  }

  /** Whether other nodes recover resources as soon as this node's lease has expired (the opt-out of rule 17). */
  get withoutConfirmation(): boolean {
    const { consensus, facts } = this.#context.replica;
    if (!facts.value('unsafe-recovery') || consensus.isIndispensable) return false;
    return facts.unsafeRecoverySettings !== null;
  }

  /** Whether other nodes may take over without fencing, or after fencing that leaves this node running. */
  get needsStop(): boolean {
    if (this.withoutConfirmation) return true;
    return !this.#context.replica.consensus.isIndispensable && this.#isFencedByFabric();
  }

  /** Returns true if a fabric device can fence this node, which stops only what depends on the fabric (rule 18). */
  #isFencedByFabric(): boolean {
    const { fenceSetup, options } = this.#context;
    return fenceSetup.devices
      .flatMap(variantsOf)
      .some((device) => device.traits.effect === 'fabric' && canFence(device, options.name));
  }
}
