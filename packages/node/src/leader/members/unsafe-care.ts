import type { NodeContext } from '../../node-context.ts';
import type { MemberBoard } from './member-board.ts';

/**
 * `unsafe-recovery` (rule 17) relies on a node stopping its own resources when it is cut off, so it is valid only for
 * nodes that know the setting. After the option or its delay changes, this commits an entry once every admitted node
 * has applied the change. A node that joins or rejoins later knows it by the time its probes are recorded.
 */
export class UnsafeCare {
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  #toldIndex = -1;

  constructor(context: NodeContext, board: MemberBoard) {
    this.#context = context;
    this.#board = board;
  }

  advance(): void {
    const { replica } = this.#context;
    const { unsafeSince: index, unsafeKnown, members } = replica.state;
    if (unsafeKnown || this.#toldIndex === index) return;
    for (const { name, status, incarnation } of members.values()) {
      if (status !== 'admitted') continue;
      const entry = this.#board.current(name, incarnation);
      if (!entry || entry.appliedIndex < index) return;
    }
    this.#toldIndex = index;
    replica.propose([{ kind: 'unsafeKnown', index }]);
  }
}
