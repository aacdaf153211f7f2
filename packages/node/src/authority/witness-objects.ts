import type { WitnessObject } from '@holdfast/consensus';
import type { ObjectAnswer, ObjectQuestion } from '../io.ts';
import type { Outbox } from '../outbox.ts';
import type { Replica } from '../replicated/replica.ts';

/** Lowest feature level that supports witness objects. */
export const WITNESS_OBJECT_LEVEL = 6;
/** Lowest feature level at which a witness object has a marker for each voter. */
export const WITNESS_MARKER_LEVEL = 7;
/** Timeout for a response, in milliseconds. The object store adapter times out earlier. */
const ANSWER_MS = 15_000;
/** Delay before a failed create of a witness object is retried, in milliseconds. */
export const RETRY_MS = 1000;
/** Poll interval of an object store that did not respond, while there is no tie. Milliseconds. */
export const TROUBLE_MS = 10_000;
/** Poll interval of a healthy object store, in milliseconds. Polls read the object, as a create may arrive late. */
export const LOOK_MS = 60_000;

interface Known {
  readonly store: string;
  readonly answer: ObjectAnswer;
  readonly atMs: number;
}

/** Sends this node's requests about witness objects to the object store and caches the responses (rule 19). */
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
   * Returns the cached response if it is still fresh. Otherwise sends a request and returns undefined.
   *
   * @param youngMs how long a response stays fresh; may be Infinity. An error response expires sooner.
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

  /** Returns the error in the most recent response from an object store, if any. */
  problemOf(store: string): string | undefined {
    let newest: Known | undefined;
    for (const known of this.#known.values()) {
      if (known.store === store && known.atMs >= (newest?.atMs ?? Number.NEGATIVE_INFINITY)) newest = known;
    }
    return newest?.answer.problem;
  }

  /** Returns true if the object store has confirmed that this node created the witness object. */
  isOwn(object: WitnessObject): boolean {
    return this.#known.get(keyOf('create', object))?.answer.owner === this.#replica.consensus.self;
  }
}

function keyOf(action: ObjectQuestion['action'], object: WitnessObject): string {
  return `${action} ${object.store} ${object.name}`;
}
