import { assessOwnership, type Claim, type ReportRegistry } from '@holdfast/cluster-state';
import type { Uses } from '../../node-context.ts';
import { KeyedProposals } from '../../replicated/keyed-proposals.ts';

type Context = Uses<'replica'>;

/** Releases a claim once the node's reports prove that the instance that made it has stopped. */
export class ClaimExpiry {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  /** Log indexes of the claims whose release is in flight. */
  readonly #releasing: KeyedProposals<number>;

  constructor(context: Context, reports: ReportRegistry) {
    this.#context = context;
    this.#releasing = new KeyedProposals(context.replica);
    this.#reports = reports;
  }

  advance(): void {
    const { replica } = this.#context;
    for (const claim of replica.state.claims.all()) {
      const { name, index } = claim;
      if (this.#releasing.has(index) || !this.#hasOwnerStopped(claim)) continue;
      this.#releasing.propose([index], [{ kind: 'claimEnd', name, index }]);
    }
  }

  #hasOwnerStopped({ node, incarnation, copy: instance, index }: Claim): boolean {
    const member = this.#context.replica.state.members.get(node);
    const entry = member?.status === 'admitted' ? this.#reports.current(node, member.incarnation) : undefined;
    if (!entry) return false;
    if (incarnation < entry.bootSince) return true;
    // An instance may make a claim while it starts, so ignore earlier reports, which still show it as stopped.
    if (entry.appliedIndex < index || entry.inFlight.some((key) => key.startsWith(`${instance}_`)))
      return false;
    return assessOwnership(entry, instance, incarnation) === 'released';
  }
}
