import type { FencingNote } from '@holdfast/protocol';
import type { NodeContext } from '../../node-context.ts';

interface Heard {
  readonly note: FencingNote;
  /** Time by which the agent must have exited. */
  readonly untilMs: number;
}

/**
 * Fence agent runs that nodes report but the log does not record. They were ordered by an earlier leader, which may
 * itself have been the target. The current leader waits for them to finish and commits what they confirmed.
 */
export class FencingElsewhere {
  readonly #context: NodeContext;
  readonly #heardFrom = new Map<string, readonly Heard[]>();

  constructor(context: NodeContext) {
    this.#context = context;
  }

  heard(from: string, notes: readonly FencingNote[]): void {
    const { nowMs } = this.#context;
    if (notes.length === 0) this.#heardFrom.delete(from);
    else
      this.#heardFrom.set(
        from,
        notes.map((note) => ({ note, untilMs: nowMs + note.remainingMs })),
      );
  }

  /** Returns until when an agent may be fencing this target, or 0 if none is. Only admitted nodes' runs count. */
  busyUntilMs(target: string): number {
    let untilMs = 0;
    for (const [from, heard] of this.#heardFrom) {
      if (this.#context.replica.state.members.get(from)?.status !== 'admitted') continue;
      for (const each of heard) {
        if (!each.note.done && each.note.target === target) untilMs = Math.max(untilMs, each.untilMs);
      }
    }
    return untilMs;
  }

  proofOf(target: string, incarnation: number): FencingNote | undefined {
    return this.proofs().find((note) => note.target === target && note.targetIncarnation === incarnation);
  }

  /** Returns the successful fencing runs against current incarnations that the log does not record yet. */
  proofs(): FencingNote[] {
    if (this.#heardFrom.size === 0) return [];
    const { members } = this.#context.replica.state;
    const done = [...this.#heardFrom.values()].flat().map(({ note }) => note);
    return done.filter(({ target, targetIncarnation, done: ended, method }) => {
      const member = members.get(target);
      const lives = member?.status === 'admitted' || member?.status === 'lost';
      return ended && method !== null && lives && member.incarnation === targetIncarnation;
    });
  }
}
