import { findVoter } from '@holdfast/consensus';
import { privateAttribute } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { TransientAttributes } from '../member/transient-attributes.ts';
import type { NodeContext } from '../node-context.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { TimedPart } from '../timed-part.ts';
import { LOOK_MS, TROUBLE_MS } from './witness-objects.ts';

/** Node attribute in which a voter reports whether it reaches the object store: `REACHED`, or the error. */
const STORE_ATTRIBUTE = privateAttribute('witness-object');
const REACHED = 'reached';
const VANISHED = 'it was deleted from the store, and is being replaced';

/**
 * Polls the witness object on each of two voters and publishes whether the object store responds, so that a problem is
 * found before a tie occurs.
 */
export class StoreWatch implements TimedPart {
  readonly #context: NodeContext;
  readonly #attributes: TransientAttributes;
  #againAtMs = NEVER;

  constructor(context: NodeContext, attributes: TransientAttributes) {
    this.#context = context;
    this.#attributes = attributes;
  }

  advance(): void {
    const { replica, witnessObjects, wonObjects, outbox, nowMs } = this.#context;
    wonObjects.advance(replica, witnessObjects, outbox, nowMs);
    const { members } = replica.consensus.members;
    const { object } = members;
    this.#againAtMs = NEVER;
    if (object === undefined || findVoter(members, replica.consensus.self) === undefined) {
      this.#attributes.set(STORE_ATTRIBUTE, null);
      return;
    }
    const answer = witnessObjects.ask('look', object, nowMs, LOOK_MS);
    if (answer === undefined) return;
    this.#againAtMs = nowMs + (answer.problem === undefined ? LOOK_MS : TROUBLE_MS);
    this.#attributes.set(STORE_ATTRIBUTE, answer.problem ?? (answer.vanished ? VANISHED : REACHED));
  }

  nextDeadlineMs(): number {
    return Math.min(this.#againAtMs, this.#context.wonObjects.nextDeadlineMs());
  }
}

/** Returns the object store error that a voter has reported, or undefined if it has reported none. */
export function storeTroubleOf({ attributes }: ReplicatedState, voter: string): string | undefined {
  const said = attributes.of(voter)[STORE_ATTRIBUTE];
  return said === REACHED ? undefined : said;
}

/** Returns true if a voter has reported that it reaches the object store. */
export function reachesStore({ attributes }: ReplicatedState, voter: string): boolean {
  return attributes.of(voter)[STORE_ATTRIBUTE] === REACHED;
}
