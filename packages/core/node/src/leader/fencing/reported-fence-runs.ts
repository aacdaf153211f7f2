import type { FencingNote } from '@holdfast/protocol';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'replica' | 'nowMs'>;

interface ReportedRun {
  readonly note: FencingNote;
  /** Time by which the agent must have exited. */
  readonly untilMs: number;
}

/**
 * Fence agent runs that nodes report but the log does not record. They were ordered by an earlier leader, which may
 * itself have been the target. The current leader waits for them to finish and commits what they confirmed.
 */
export class ReportedFenceRuns {
  readonly #context: Context;
  readonly #runsByNode = new Map<string, readonly ReportedRun[]>();

  constructor(context: Context) {
    this.#context = context;
  }

  reported(from: string, notes: readonly FencingNote[]): void {
    const { nowMs } = this.#context;
    if (notes.length === 0) this.#runsByNode.delete(from);
    else
      this.#runsByNode.set(
        from,
        notes.map((note) => ({ note, untilMs: nowMs + note.remainingMs })),
      );
  }

  /** Returns until when an agent may be fencing this target, or 0 if none is. Only admitted nodes' runs count. */
  busyUntilMs(target: string): number {
    let untilMs = 0;
    for (const [from, reported] of this.#runsByNode) {
      if (this.#context.replica.state.members.get(from)?.status !== 'admitted') continue;
      for (const each of reported) {
        if (!each.note.done && each.note.target === target) untilMs = Math.max(untilMs, each.untilMs);
      }
    }
    return untilMs;
  }

  confirmationOf(target: string, incarnation: number): FencingNote | undefined {
    return this.confirmations().find(
      (note) => note.target === target && note.targetIncarnation === incarnation,
    );
  }

  /** Returns the successful fencing runs against current incarnations that the log does not record yet. */
  confirmations(): FencingNote[] {
    if (this.#runsByNode.size === 0) return [];
    const { members } = this.#context.replica.state;
    const done = [...this.#runsByNode.values()].flat().map(({ note }) => note);
    return done.filter(({ target, targetIncarnation, done: ended, method }) => {
      const member = members.get(target);
      const isUnfenced = member?.status === 'admitted' || member?.status === 'lost';
      return ended && method !== null && isUnfenced && member.incarnation === targetIncarnation;
    });
  }
}
