import type { Uses } from '../../node-context.ts';

type Context = Uses<'options' | 'replica' | 'wallMs'>;

/** Adds the node that bootstrapped the cluster to the member list, and records the cluster's first tolerance. */
export class Founder {
  readonly #context: Context;
  #proposedIn = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  advance(): void {
    const { replica, options, wallMs } = this.#context;
    const { consensus, state } = replica;
    if (!consensus.hasCommittedOwnTerm || state.members.has(options.name)) return;
    if (this.#proposedIn === consensus.term) return;
    this.#proposedIn = consensus.term;
    const { name, peerId, addresses } = options;
    const base = { name, peerId, addresses, voter: true, witness: false, ticketPeerId: null };
    const { initialToleranceMs: toleranceMs = 0 } = options;
    replica.propose([
      { kind: 'addMember', ...base, atMs: wallMs },
      ...(toleranceMs > 0 ? [{ kind: 'clusterTiming', toleranceMs } as const] : []),
    ]);
  }
}
