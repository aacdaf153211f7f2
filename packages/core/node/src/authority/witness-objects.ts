import type { WitnessResponse } from '@holdfast/cluster-state';
import type { WitnessObject } from '@holdfast/consensus';
import type { WitnessRequest } from '../io.ts';
import type { Outbox } from '../outbox.ts';
import type { Replica } from '../replicated/replica.ts';

/** Timeout for a response, in milliseconds. The object store adapter times out earlier. */
export const RESPONSE_TIMEOUT_MS = 15_000;
/** Delay before a failed create of a witness object is retried, in milliseconds. */
export const RETRY_MS = 1000;
/** Poll interval of an object store that did not respond, while there is no tie. Milliseconds. */
export const DEGRADED_POLL_MS = 10_000;
/** Poll interval of a healthy object store, in ms. Polls only read the object, because a create may arrive late. */
export const POLL_MS = 60_000;

interface CachedResponse {
  readonly store: string;
  readonly answer: WitnessResponse;
  readonly atMs: number;
}

/** Sends this node's requests about witness objects to the object store and caches the responses (rule 19). */
export class WitnessObjects {
  readonly #outbox: Outbox;
  readonly #replica: Replica;
  readonly #responses = new Map<string, CachedResponse>();
  readonly #requestedAtMs = new Map<string, number>();

  constructor(outbox: Outbox, replica: Replica) {
    this.#outbox = outbox;
    this.#replica = replica;
  }

  /**
   * Returns the cached response if it is still fresh. Otherwise sends a request and returns undefined.
   *
   * @param maxAgeMs how long a response stays fresh; may be Infinity. An error response expires sooner.
   */
  query(
    action: WitnessRequest['action'],
    object: WitnessObject,
    nowMs: number,
    maxAgeMs: number,
  ): WitnessResponse | undefined {
    const key = keyOf(action, object);
    const known = this.#responses.get(key);
    const errorTtlMs = action === 'create' ? RETRY_MS : DEGRADED_POLL_MS;
    const isFinal = known?.answer.problem === undefined || known.answer.unsafe;
    const ttlMs = isFinal ? maxAgeMs : Math.min(maxAgeMs, errorTtlMs);
    if (known !== undefined && nowMs - known.atMs < ttlMs) return known.answer;
    if (nowMs - (this.#requestedAtMs.get(key) ?? Number.NEGATIVE_INFINITY) < RESPONSE_TIMEOUT_MS)
      return undefined;
    this.#requestedAtMs.set(key, nowMs);
    const { facts } = this.#replica;
    const settings = {
      keyId: facts.option('witness-object-key-id') ?? '',
      secret: facts.option('witness-object-secret') ?? '',
    };
    this.#outbox.emit({ kind: 'witnessObject', question: { action, object, settings } });
    return undefined;
  }

  recordResponse(
    action: WitnessRequest['action'],
    object: WitnessObject,
    answer: WitnessResponse,
    nowMs: number,
  ): void {
    const key = keyOf(action, object);
    this.#requestedAtMs.delete(key);
    this.#responses.set(key, { store: object.store, answer, atMs: nowMs });
  }

  /** Returns the error in the most recent response from an object store, if any. */
  problemOf(store: string): string | undefined {
    let newest: CachedResponse | undefined;
    for (const known of this.#responses.values()) {
      if (known.store === store && known.atMs >= (newest?.atMs ?? Number.NEGATIVE_INFINITY)) newest = known;
    }
    return newest?.answer.problem;
  }

  /** Returns true if the object store has confirmed that this node created the witness object. */
  isOwn(object: WitnessObject): boolean {
    return this.#responses.get(keyOf('create', object))?.answer.owner === this.#replica.consensus.self;
  }
}

function keyOf(action: WitnessRequest['action'], object: WitnessObject): string {
  return `${action} ${object.store} ${object.name}`;
}
