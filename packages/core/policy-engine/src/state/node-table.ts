import { addScores, INFINITY_SCORE } from '@holdfast/model';
import { ScoreJournal, sum } from './score-journal.ts';

/** The `resource-discovery` modes of location constraints, which control where a resource is probed. */
export const Discovery = { always: 0, never: 1, exclusive: 2 } as const;
export type Discovery = (typeof Discovery)[keyof typeof Discovery];

/** The score source that is recorded when the caller names none. */
const UNNAMED_SOURCE = '#placement';

let zeros: readonly number[] = [];

/** Returns an array of zeros. Slicing a cached array is several times faster than allocating a typed array. */
function zerosFor(size: number): number[] {
  if (zeros.length !== size) zeros = Array.from({ length: size }, () => 0);
  return zeros.slice();
}

/** A resource's allowed nodes, each with its score, discovery mode and, for clones, instance count. */
export class NodeTable {
  /** Integer scores by node index. Callers may change elements but must not replace the array. */
  scores: number[];
  /** By node index, 1 if the node is in the table and 0 otherwise. */
  present: number[];
  discovery: number[];
  /** Allocated lazily, because there are many tables and only clones and bundles count instances. */
  #counts: Int32Array | undefined = undefined;
  /** The contributions to each score, recorded only if an explanation was requested. */
  journal: ScoreJournal | undefined = undefined;

  constructor(size: number, from?: NodeTable, sharesNodes = false) {
    this.scores = from === undefined ? zerosFor(size) : from.scores.slice();
    if (from !== undefined && sharesNodes) {
      this.present = from.present;
      this.discovery = from.discovery;
      return;
    }
    this.present = from === undefined ? zerosFor(size) : from.present.slice();
    this.discovery = from === undefined ? zerosFor(size) : from.discovery.slice();
  }

  /** Number of clone instances or bundle containers on each node. */
  get counts(): Int32Array {
    this.#counts ??= new Int32Array(this.size);
    return this.#counts;
  }

  get size(): number {
    return this.present.length;
  }

  has(index: number): boolean {
    return this.present[index] === 1;
  }

  score(index: number): number {
    return this.scores[index] as number;
  }

  /** Sets a node's score and adds the node if absent. `source` is recorded for explanations. */
  set(index: number, score: number, source = UNNAMED_SOURCE): void {
    this.present[index] = 1;
    // `| 0` avoids negative zero, so that V8 keeps storing the array as small integers.
    this.scores[index] = score | 0;
    this.journal?.recordSet(index, score, source);
  }

  /** Adds to the score of a node that is already present. `source` is recorded for explanations. */
  add(index: number, delta: number, source = UNNAMED_SOURCE): void {
    this.scores[index] = addScores(this.scores[index] as number, delta);
    this.journal?.recordAdd(index, delta, source);
  }

  /** Bans every node, including those not yet in the table. */
  banAll(source: string): void {
    for (let index = 0; index < this.size; index++) this.set(index, -INFINITY_SCORE, source);
  }

  remove(index: number): void {
    this.present[index] = 0;
    this.scores[index] = 0;
    this.discovery[index] = 0;
    this.journal?.forget(index);
  }

  clear(): void {
    this.present.fill(0);
    this.scores.fill(0);
    this.discovery.fill(0);
    this.#counts?.fill(0);
    if (this.journal) for (let index = 0; index < this.size; index++) this.journal.forget(index);
  }

  /** Returns a scratch copy with its own scores and no journal. Its node set is shared and must not be changed. */
  draft(): NodeTable {
    return new NodeTable(this.size, this, true);
  }

  copy(): NodeTable {
    const result = new NodeTable(this.size, this);
    if (this.#counts !== undefined) result.counts.set(this.#counts);
    if (this.journal) result.journal = new ScoreJournal(this.journal);
    return result;
  }

  /** Replaces the contents with those of another table: a modified copy, or an earlier one to restore. */
  assign(other: NodeTable, source = UNNAMED_SOURCE): void {
    if (this.journal) this.#noteDifferences(this.journal, other, source);
    this.takeScores(other);
    this.present = other.present.slice();
    this.discovery = other.discovery.slice();
    if (other.#counts !== undefined) this.counts.set(other.#counts);
    else this.#counts?.fill(0);
  }

  /** Takes ownership of a draft's scores. The draft must not be used afterwards. */
  adopt(draft: NodeTable, source: string): void {
    if (this.journal) this.#noteDifferences(this.journal, draft, source);
    this.scores = draft.scores;
  }

  /** Copies only the scores of another table, without updating the journal. */
  takeScores(other: NodeTable): void {
    this.scores = other.scores.slice();
  }

  #noteDifferences(journal: ScoreJournal, other: NodeTable, source: string): void {
    if (other.journal) journal.adopt(other.journal);
    for (let index = 0; index < this.size; index++) {
      const after = other.scores[index] as number;
      if (sum(journal.changes(index)) !== after) journal.recordSet(index, after, source);
    }
  }
}
