import type { WitnessObject } from '@holdfast/consensus';
import type { ObjectAnswer, ObjectQuestion } from '../io.ts';
import type { Outbox } from '../outbox.ts';
import type { Replica } from '../replicated/replica.ts';

/** Feature level since which members know witness objects. */
export const WITNESS_OBJECT_LEVEL = 6;
/** Feature level since which a witness object has a marker for each voter. */
export const WITNESS_MARKER_LEVEL = 7;
/** Longest wait for an answer; the store's adapter gives up earlier. Milliseconds. */
const ANSWER_MS = 15_000;
/** Pause before an object is to be created once more, after a store that did not answer. Milliseconds. */
export const RETRY_MS = 1000;
/** Pause before a store that did not answer is looked at once more, while nothing is to be decided. Milliseconds. */
export const TROUBLE_MS = 10_000;
/** Between two looks at a store that answers, and at its object: a request to create it may come late. Milliseconds. */
export const LOOK_MS = 60_000;

interface Known {
  readonly store: string;
  readonly answer: ObjectAnswer;
  readonly atMs: number;
}

/** Questions of this member to the stores of witness objects, and what they have answered (rule 19). */
export class WitnessObjects {
  readonly #outbox: Outbox;
  readonly #replica: Replica;
  readonly #known = new Map<string, Known>();
  readonly #askedMs = new Map<string, number>();

  constructor(outbox: Outbox, replica: Replica) {
    this.#outbox = outbox;
    this.#replica = replica;
  }

  /**
   * The newest answer, if it still counts. Otherwise the store is asked, and there is none yet.
   *
   * @param youngMs so long an answer counts. Infinity: for ever. One that names a problem is soon asked for again.
   */
  ask(
    action: ObjectQuestion['action'],
    object: WitnessObject,
    nowMs: number,
    youngMs: number,
  ): ObjectAnswer | undefined {
    const key = keyOf(action, object);
    const known = this.#known.get(key);
    const troubleMs = action === 'create' ? RETRY_MS : TROUBLE_MS;
    const isFinal = known?.answer.problem === undefined || known.answer.unsafe;
    const countsMs = isFinal ? youngMs : Math.min(youngMs, troubleMs);
    if (known !== undefined && nowMs - known.atMs < countsMs) return known.answer;
    if (nowMs - (this.#askedMs.get(key) ?? Number.NEGATIVE_INFINITY) < ANSWER_MS) return undefined;
    this.#askedMs.set(key, nowMs);
    const { facts } = this.#replica;
    const settings = {
      keyId: facts.option('witness-object-key-id') ?? '',
      secret: facts.option('witness-object-secret') ?? '',
    };
    this.#outbox.emit({ kind: 'witnessObject', question: { action, object, settings } });
    return undefined;
  }

  answered(
    action: ObjectQuestion['action'],
    object: WitnessObject,
    answer: ObjectAnswer,
    nowMs: number,
  ): void {
    const key = keyOf(action, object);
    this.#askedMs.delete(key);
    this.#known.set(key, { store: object.store, answer, atMs: nowMs });
  }

  /** Why the store could not be counted on when it was asked last. */
  problemOf(store: string): string | undefined {
    let newest: Known | undefined;
    for (const known of this.#known.values()) {
      if (known.store === store && known.atMs >= (newest?.atMs ?? Number.NEGATIVE_INFINITY)) newest = known;
    }
    return newest?.answer.problem;
  }

  /** True if this member has created the object, as the store has said. */
  isOwn(object: WitnessObject): boolean {
    return this.#known.get(keyOf('create', object))?.answer.owner === this.#replica.consensus.self;
  }
}

function keyOf(action: ObjectQuestion['action'], object: WitnessObject): string {
  return `${action} ${object.store} ${object.name}`;
}
