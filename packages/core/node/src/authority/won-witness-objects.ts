import { findVoter, type WitnessObject } from '@holdfast/consensus';
import type { StoreOperation } from '@holdfast/ports';
import type { Outbox } from '../outbox.ts';
import type { Replica } from '../replicated/replica.ts';
import type { Timers } from '../timers.ts';
import { DEGRADED_POLL_MS, type WitnessObjects } from './witness-objects.ts';

const WON_KEY = 'witness-won';

interface Parts {
  readonly replica: Replica;
  readonly witnessObjects: WitnessObjects;
  readonly outbox: Outbox;
  readonly timers: Timers;
  readonly nowMs: number;
}

interface WonTie {
  readonly objects: readonly WitnessObject[];
  /** The node that lost, and may not know it yet. */
  readonly loser: string;
  /** Log index of the voter list without the loser. */
  readonly index: number;
}

/**
 * Keeps the witness objects of a won tie in the object store until the loser is a voter again (rule 19). A loser that
 * boots alone has no other way to learn that it lost. The record is on disk, so it survives a restart of the winner.
 */
export class WonWitnessObjects {
  readonly #persist: (batch: readonly StoreOperation[]) => void;
  #won: WonTie | undefined;
  #vanished = false;

  constructor(records: ReadonlyMap<string, unknown>, persist: (batch: readonly StoreOperation[]) => void) {
    this.#won = records.get(WON_KEY) as WonTie | undefined;
    this.#persist = persist;
  }

  /** The loser of a tie that this node won, if it is still absent and the witness object has vanished. */
  get vanishedAgainst(): string | undefined {
    return this.#vanished ? this.#won?.loser : undefined;
  }

  record(won: WonTie): void {
    if (won.objects.length === 0) return;
    this.#won = won;
    this.#persist([{ op: 'put', key: WON_KEY, value: won }]);
  }

  advance({ replica, witnessObjects, outbox, timers, nowMs }: Parts): void {
    if (this.#won === undefined || replica.appliedIndex < this.#won.index) return;
    const { objects, loser } = this.#won;
    const votes = findVoter(replica.consensus.committedMembers.members, loser) !== undefined;
    if (votes || !replica.state.members.has(loser)) {
      this.#won = undefined;
      this.#vanished = false;
      this.#persist([{ op: 'delete', key: WON_KEY }]);
      return;
    }
    timers.after('object store', DEGRADED_POLL_MS);
    for (const object of objects) {
      if (!witnessObjects.query('keep', object, nowMs, DEGRADED_POLL_MS)?.vanished || this.#vanished)
        continue;
      this.#vanished = true;
      const text = `S3 tiebreaker object ${object.name} disappeared from the object store and was recreated`;
      outbox.log('warn', 'witness-object-vanished', text, { object: object.name });
    }
  }
}
