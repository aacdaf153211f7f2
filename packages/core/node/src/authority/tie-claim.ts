import type { SoleVoterNeeds } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../node-context.ts';
import { detectionTimeouts } from '../timing.ts';
import { type TiePeer, tieTurn } from './tie-precedence.ts';
import { RETRY_MS } from './witness-objects.ts';

/** Time that the preferred node gets to create the witness object before its peer tries, in milliseconds. */
const TURN_MS = 1000;
/** The time for one turn and for the four requests of a claim, of 1 s each. */
export const CLAIM_MS = TURN_MS + 4 * 1000;

/** Creates the witness objects that decide a tie between this node and the other voter (rule 19). */
export class TieClaim {
  readonly #context: NodeContext;
  /** Time at which this node may start its claim; undefined while there is no tie. */
  #turnAtMs: number | undefined;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** Advances the claim. Returns true once this node owns all the witness objects. */
  advance({ objects }: SoleVoterNeeds, peer: TiePeer, attributes: Readonly<Record<string, string>>): boolean {
    const { nowMs, tie, outbox, witnessObjects, replica, timing, timers } = this.#context;
    if (this.#turnAtMs === undefined) {
      // A peer with a longer detection timeout notices the tie later.
      const lagMs = Math.max(...detectionTimeouts(replica.state, timing)) - timing.detectionMs;
      const delayMs = (TURN_MS + lagMs) * tieTurn(this.#context, peer, attributes);
      this.#turnAtMs = nowMs + delayMs;
      const text = `${peer.peer} is unreachable: the S3 tiebreaker decides which node continues`;
      outbox.log('warn', 'tie', text, { target: peer.peer, delayMs });
    }
    if (!timers.hasPassed('tie', this.#turnAtMs)) return false;
    for (const object of objects) {
      const answer = witnessObjects.query('create', object, nowMs, NEVER);
      if (answer === undefined) continue;
      if (answer.problem !== undefined) timers.after('object store', RETRY_MS);
      tie.claim = answer;
    }
    return objects.every((object) => witnessObjects.isOwn(object));
  }

  /** Abandons the claim because the tie is over or cannot be decided now. */
  abandon(): void {
    this.#turnAtMs = undefined;
    this.#context.tie.claim = undefined;
  }
}
