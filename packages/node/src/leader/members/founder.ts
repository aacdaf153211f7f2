import type { NodeContext } from '../../node-context.ts';

/** Adds the node that bootstrapped the cluster to the member list. */
export class Founder {
  readonly #context: NodeContext;
  #proposedIn = 0;

  constructor(context: NodeContext) {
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
    replica.propose([{ kind: 'addMember', ...base, atMs: wallMs }]);
  }
}
