import type { FencingNote } from '@holdfast/protocol';
import type { NodeContext } from '../../node-context.ts';

interface Heard {
  readonly note: FencingNote;
  /** Time at which the agent has to have ended. */
  readonly untilMs: number;
}

/**
 * Runs of fence agents on the members that the log does not know: begun by order of an earlier leader, which may have
 * been the target. Whoever leads now waits for their end, and has the log say what they proved.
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

  /** Time until which an agent may be at work about this target; 0: none is. Members out of reach do not count. */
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

  /** Ends of present lives that the log does not know. */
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
