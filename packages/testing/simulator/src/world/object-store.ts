import {
  type StoreReply,
  type StoreRequest,
  type WitnessRequest,
  type WitnessResponse,
  witnessExchange,
} from '@holdfast/node';
import type { EventQueue } from './event-queue.ts';
import type { SeededRandom } from './random.ts';

const TIMEOUT_MS = 5000;

/** Time between the check and the write of a conditional PUT that is not atomic. Milliseconds. */
const WRITE_MS = 10;

/** Fault probabilities per step of an exchange with a remote object store. */
const FAULTS = { unreachable: 0.025, answerLost: 0.0125, late: 0.0125 };
const TIMEOUT_REPLY: StoreReply = { status: 'failed', problem: 'no answer in 5 s' };

/** A simulated object store (S3) for witness objects. It is driven by the nodes' real witness protocol. */
export class ObjectStore {
  readonly #queue: EventQueue;
  readonly #random: SeededRandom;
  readonly #objects = new Map<string, string>();
  #nextNonce = 0;
  /** Whether random faults are disabled, so that every request gets a prompt response. */
  isHealthy = false;
  /** If false, a conditional PUT checks and writes in separate steps, so concurrent creates all succeed. */
  isAtomic = true;
  /** Until this time the store queues requests, and then handles them concurrently. */
  stalledUntilMs = 0;
  /** The shortest time that a request takes, in milliseconds. */
  latencyMs = 10;
  /** Hosts whose requests do not reach the store. */
  outOfReach: ReadonlySet<string> = new Set();

  constructor(queue: EventQueue, random: SeededRandom) {
    this.#queue = queue;
    this.#random = random;
  }

  /** Deletes every object, as a lifecycle rule of the bucket does. */
  deleteAll(): void {
    this.#objects.clear();
  }

  /** @param isAlive returns false once the requesting daemon has exited, which stops further requests */
  query(
    from: string,
    question: WitnessRequest,
    isAlive: () => boolean,
    answer: (answer: WitnessResponse) => void,
  ): void {
    const exchange = witnessExchange(question, { self: from, at: '', nonce: String(this.#nextNonce++) });
    const deadlineMs = this.#queue.nowMs + TIMEOUT_MS;
    const resume = (replies: readonly StoreReply[]): void => {
      if (!isAlive()) return;
      const step = exchange.next(replies);
      if (step.done) answer(step.value);
      else if (this.#queue.nowMs >= deadlineMs) resume(step.value.map(() => TIMEOUT_REPLY));
      else this.#send(from, step.value, deadlineMs - this.#queue.nowMs, resume);
    };
    resume([]);
  }

  #send(
    from: string,
    requests: readonly StoreRequest[],
    leftMs: number,
    resume: (replies: readonly StoreReply[]) => void,
  ): void {
    const roll = this.outOfReach.has(from) ? 0 : this.isHealthy ? 1 : this.#random.unit();
    const { unreachable, answerLost, late } = FAULTS;
    const isLate = roll >= unreachable + answerLost && roll < unreachable + answerLost + late;
    const stalledMs = this.stalledUntilMs - this.#queue.nowMs;
    const delayMs = stalledMs > 0 ? stalledMs : this.latencyMs + this.#random.exponential(isLate ? 4000 : 20);
    const isAnswered = roll >= unreachable + answerLost && delayMs + WRITE_MS < leftMs;
    if (!isAnswered) this.#queue.after(leftMs + 1, () => resume(requests.map(() => TIMEOUT_REPLY)));
    if (roll < unreachable) return;
    this.#queue.after(delayMs, () => {
      const replies = requests.map((request) => this.#serve(request));
      if (isAnswered) this.#queue.after(WRITE_MS, () => resume(replies));
    });
  }

  #serve(request: StoreRequest): StoreReply {
    const { method, name } = request;
    const stored = this.#objects.get(name);
    if (method === 'get')
      return stored === undefined ? { status: 'missing' } : { status: 'done', body: stored };
    if (method === 'create' && stored !== undefined) return { status: 'exists' };
    if (!('body' in request)) this.#objects.delete(name);
    else if (this.isAtomic || method === 'put') this.#objects.set(name, request.body);
    else this.#queue.after(WRITE_MS, () => this.#objects.set(name, request.body));
    return { status: 'done' };
  }
}
