import type { TimedPart } from '@holdfast/cluster-state';
import type { WitnessObject } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import { POLL_MS, RESPONSE_TIMEOUT_MS } from '../../authority/witness-objects.ts';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'options' | 'timers' | 'outbox' | 'replica' | 'witnessObjects' | 'nowMs'>;

/** How long the result of an `If-None-Match` test of the object store stays valid, in milliseconds. */
const TEST_VALID_MS = 3_600_000;
const RECHECK_MS = 1000;

/**
 * Maintains the witness object of two voters (rule 19). The voter list names one for as long as the configuration asks
 * for it. A claimed object is replaced, because it would let only its owner win the next tie.
 */
export class WitnessObjectRotation implements TimedPart {
  readonly #context: Context;
  /** The object whose markers are being created. */
  #next: WitnessObject | undefined;
  /** Name of the last object whose deletion was logged. */
  #vanished = '';
  /** An election may have ended a tie. A claim that either voter began in that tie can succeed until this time. */
  readonly #claimsEndMs: number;

  constructor(context: Context) {
    this.#context = context;
    this.#claimsEndMs = context.nowMs + RESPONSE_TIMEOUT_MS;
  }

  advance(): void {
    const { replica, nowMs } = this.#context;
    const { members, index } = replica.consensus.members;
    if (members.voters.length !== 2 || members.voters.some(({ witness }) => witness)) return;
    const wanted = replica.facts.option('witness-object') || undefined;
    if (members.object === undefined && wanted === undefined) return;
    if (index > replica.consensus.commitIndex) return;
    if (members.object?.store === wanted && !this.#isSpent(members.object)) return;
    const object = wanted === undefined ? null : this.#newObject(wanted);
    if (object === undefined || (object === null && members.object === undefined)) return;
    const refused = replica.proposeMembershipChange({ type: 'object', object }, nowMs);
    if (refused === undefined) this.#next = undefined;
    else this.#context.timers.after('object store', RECHECK_MS);
  }

  /** Returns true if the object can no longer decide a tie fairly: it is claimed, deleted, or has no markers. */
  #isSpent(object: WitnessObject | undefined): boolean {
    if (object === undefined) return false;
    const { witnessObjects, outbox, timers, nowMs } = this.#context;
    if (object.voters === undefined || witnessObjects.isOwn(object)) return true;
    const pollMs = nowMs < this.#claimsEndMs ? RECHECK_MS : POLL_MS;
    const answer = witnessObjects.query('look', object, nowMs, pollMs);
    timers.after('object store', answer === undefined || answer.problem !== undefined ? RECHECK_MS : pollMs);
    if (answer?.vanished && this.#vanished !== object.name) {
      this.#vanished = object.name;
      const text = `S3 tiebreaker object ${object.name} disappeared from the object store and is being replaced`;
      outbox.log('warn', 'witness-object-vanished', text, { object: object.name });
    }
    return answer?.owner !== undefined || answer?.vanished === true;
  }

  /** Returns a new object once it is prepared, null if the store failed its test, or undefined while waiting. */
  #newObject(store: string): WitnessObject | null | undefined {
    const { options, replica, witnessObjects, nowMs } = this.#context;
    const { term, lastIndex, members } = replica.consensus;
    this.#context.timers.after('object store', RECHECK_MS);
    const testResult = witnessObjects.query(
      'try',
      { store, name: `${options.clusterUuid}/try` },
      nowMs,
      TEST_VALID_MS,
    );
    if (testResult?.unsafe) return null;
    if (testResult === undefined || testResult.problem !== undefined) return undefined;
    // The name is unique, because a leader proposes at most one object per term and log index.
    const name = `${options.clusterUuid}/${term}-${lastIndex + 1}`;
    const voters = members.members.voters.map((voter) => voter.name);
    if (this.#next?.store !== store || this.#next.voters?.join() !== voters.join())
      this.#next = { store, name, voters };
    const prepared = witnessObjects.query('prepare', this.#next, nowMs, NEVER);
    return prepared === undefined || prepared.problem !== undefined ? undefined : this.#next;
  }
}
