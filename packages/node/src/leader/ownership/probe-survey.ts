import { type GraphWalker, isProbe, placeOf } from '@holdfast/transition';
import type { NodeContext } from '../../node-context.ts';
import type { ReplicatedCommand } from '../../replicated/command.ts';
import type { MemberBoard } from '../members/member-board.ts';

/** Rule 6: a life whose probes are all recorded is said so in the log; from then on it may be given starts. */
export class ProbeSurvey {
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  /** Lives whose probes are part of the present plan. */
  readonly #unprobed = new Map<string, number>();
  /** Commands on their way into the log. */
  #recording = 0;

  constructor(context: NodeContext, board: MemberBoard) {
    this.#context = context;
    this.#board = board;
  }

  /** True while the log is about to say that a life is probed. */
  get isRecording(): boolean {
    return this.#recording > 0;
  }

  /** A plan is being made: it has the probes of every life that is known and not probed. */
  begin(): void {
    this.#unprobed.clear();
    for (const { name, status, probed, incarnation } of this.#context.replica.state.members.values()) {
      const isKnown = this.#board.current(name, incarnation) !== undefined;
      if (status === 'admitted' && !probed && isKnown) this.#unprobed.set(name, incarnation);
    }
  }

  /** Has the log say which lives the plan has probed. */
  review(walker: GraphWalker): void {
    if (this.#unprobed.size === 0) return;
    const { replica } = this.#context;
    const commands: ReplicatedCommand[] = [];
    for (const [node, incarnation] of this.#unprobed) {
      const record = replica.state.members.get(node);
      if (hasOpenProbe(walker, node) && record?.incarnation === incarnation) continue;
      this.#unprobed.delete(node);
      if (record?.status === 'admitted' && !record.probed && record.incarnation === incarnation) {
        commands.push({ kind: 'probed', node, incarnation });
      }
    }
    if (commands.length === 0) return;
    this.#recording++;
    replica.propose(commands, () => {
      this.#recording--;
    });
  }
}

/** True if the plan still has a probe of this member to be made. */
export function hasOpenProbe(walker: GraphWalker, node: string): boolean {
  return walker.hasOpen((action) => isProbe(action) && placeOf(action) === node);
}
