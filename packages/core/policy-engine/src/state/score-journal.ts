import { addScores, INFINITY_SCORE } from '@holdfast/model';

/** One contribution to the score of a resource on a node. */
export interface ScoreChange {
  /** The id of a constraint, or the name of a built-in source such as `stickiness`. */
  readonly source: string;
  readonly score: number;
}

/** The score source for bans due to insufficient capacity. */
export const CAPACITY_SOURCE = '#capacity';

/**
 * Records the contributions to one resource's score on each node, for explanations. The entries for a node always add
 * up to its score, because those of a tentative assignment are dropped when it is reverted.
 */
export class ScoreJournal {
  readonly #root: ScoreJournal;
  #changes: ScoreChange[][] = [];
  /** Snapshot of the changes when a node was last chosen, plus the capacity bans made during that choice. */
  #snapshot: ScoreChange[][] | undefined = undefined;

  /** Creates an empty journal, or a copy of `original` for a copy of its table. */
  constructor(original?: ScoreJournal) {
    this.#root = original === undefined ? this : original.#root;
    if (original !== undefined) this.#changes = original.#changes.map((list) => [...list]);
  }

  /** Returns the changes for one node in chronological order. */
  changes(index: number): readonly ScoreChange[] {
    return this.#changes[index] ?? [];
  }

  /** Takes a snapshot just before a node is chosen. Later changes do not explain that choice. */
  snapshot(): void {
    this.#snapshot = this.#changes.map((list) => [...list]);
  }

  /** Returns the changes that applied when a node was last chosen. */
  changesAtAssignment(index: number): readonly ScoreChange[] {
    return this.#snapshot === undefined ? this.changes(index) : (this.#snapshot[index] ?? []);
  }

  /** Records an added score. A ban is recorded even on a banned node, because each ban suffices on its own. */
  recordAdd(index: number, score: number, source: string): void {
    if (score !== 0) this.#list(index).push({ source, score });
  }

  /** Records that a score was set to a new value. */
  recordSet(index: number, after: number, source: string): void {
    const before = sum(this.changes(index));
    const isBan = after <= -INFINITY_SCORE;
    if (before === after && !isBan) return;
    if (isBan) {
      this.#list(index).push({ source, score: after });
      if (source === CAPACITY_SOURCE && this.#snapshot) {
        this.#snapshot[index] = [...(this.#snapshot[index] ?? []), { source, score: after }];
      }
    } else if (Math.abs(before) < INFINITY_SCORE && after < INFINITY_SCORE)
      this.#list(index).push({ source, score: after - before });
    // A change from or to an infinite score has no finite difference, so it replaces the earlier entries.
    else this.#changes[index] = after === 0 ? [] : [{ source, score: after }];
  }

  forget(index: number): void {
    this.#changes[index] = [];
  }

  /** Replaces the entries with those of `copy`, provided that it belongs to a copy of the same table. */
  adopt(copy: ScoreJournal): void {
    if (copy.#root === this.#root) this.#changes = copy.#changes.map((list) => [...list]);
  }

  #list(index: number): ScoreChange[] {
    const known = this.#changes[index];
    if (known !== undefined) return known;
    const made: ScoreChange[] = [];
    this.#changes[index] = made;
    return made;
  }
}

/** Adds up changes with score arithmetic: -INFINITY takes precedence, then INFINITY. */
export function sum(changes: readonly ScoreChange[]): number {
  return changes.reduce((total, { score }) => addScores(total, score), 0);
}
