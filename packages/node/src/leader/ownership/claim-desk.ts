import type { NodeContext } from '../../node-context.ts';
import type { Claim } from '../../replicated/claims.ts';
import type { MemberBoard } from '../members/member-board.ts';
import { judge } from './holding-evidence.ts';

/** Releases a claim once the node's reports prove that the instance that made it has stopped. */
export class ClaimDesk {
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  /** Log indexes of the claims whose release is in flight. */
  readonly #ending = new Set<number>();

  constructor(context: NodeContext, board: MemberBoard) {
    this.#context = context;
    this.#board = board;
  }

  advance(): void {
    const { replica } = this.#context;
    for (const claim of replica.state.claims.all()) {
      const { name, index } = claim;
      if (this.#ending.has(index) || !this.#isOver(claim)) continue;
      this.#ending.add(index);
      replica.propose([{ kind: 'claimEnd', name, index }], () => this.#ending.delete(index));
    }
  }

  nextDeadlineMs(): number {
    return Number.POSITIVE_INFINITY;
  }

  #isOver({ node, incarnation, copy, index }: Claim): boolean {
    const member = this.#context.replica.state.members.get(node);
    const entry = member?.status === 'admitted' ? this.#board.current(node, member.incarnation) : undefined;
    if (!entry) return false;
    if (incarnation < entry.bootSince) return true;
    // An instance may claim during its start, when the node's earlier reports still show it as stopped.
    if (entry.appliedIndex < index || entry.inFlight.some((key) => key.startsWith(`${copy}_`))) return false;
    return judge(entry, copy, incarnation) === 'released';
  }
}
