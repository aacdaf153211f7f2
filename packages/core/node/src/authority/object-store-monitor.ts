import { REACHED, STORE_ATTRIBUTE, type TimedPart } from '@holdfast/cluster-state';
import { findVoter } from '@holdfast/consensus';
import type { TransientAttributes } from '@holdfast/operations';
import type { Uses } from '../node-context.ts';
import { DEGRADED_POLL_MS, POLL_MS } from './witness-objects.ts';

type Context = Uses<'timers' | 'outbox' | 'replica' | 'witnessObjects' | 'wonObjects' | 'nowMs'>;

const VANISHED = 'the tiebreaker object was deleted from the object store and is being replaced';

/**
 * Polls the witness object on each of two voters and publishes whether the object store responds, so that a problem is
 * found before a tie occurs.
 */
export class ObjectStoreMonitor implements TimedPart {
  readonly #context: Context;
  readonly #attributes: TransientAttributes;

  constructor(context: Context, attributes: TransientAttributes) {
    this.#context = context;
    this.#attributes = attributes;
  }

  advance(): void {
    const { replica, witnessObjects, wonObjects, timers, nowMs } = this.#context;
    wonObjects.advance(this.#context);
    const { members } = replica.consensus.members;
    const { object } = members;
    if (object === undefined || findVoter(members, replica.consensus.self) === undefined) {
      this.#attributes.set(STORE_ATTRIBUTE, null);
      return;
    }
    const answer = witnessObjects.query('look', object, nowMs, POLL_MS);
    if (answer === undefined) return;
    timers.after('object store', answer.problem === undefined ? POLL_MS : DEGRADED_POLL_MS);
    this.#attributes.set(STORE_ATTRIBUTE, answer.problem ?? (answer.vanished ? VANISHED : REACHED));
  }
}
