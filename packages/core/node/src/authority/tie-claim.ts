import type { SoleVoterNeeds } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import type { Uses } from '../node-context.ts';
import { CLAIM_TURN_MS, detectionTimeouts } from '../timing.ts';
import { type TiePeer, tieTurn } from './tie-precedence.ts';
import { RETRY_MS } from './witness-objects.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'waits'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'fenceSetup'
  | 'maintenanceScope'
  | 'autonomy'
  | 'witnessObjects'
  | 'tie'
  | 'nowMs'
>;

/** Creates the witness objects that decide a tie between this node and the other voter (rule 19). */
export class TieClaim {
  readonly #context: Context;
  /** When this node may start its claim, and why not sooner; undefined while there is no tie. */
  #turn: { readonly atMs: number; readonly reason: string } | undefined;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Advances the claim. Returns true once this node owns all the witness objects. */
  advance({ objects }: SoleVoterNeeds, peer: TiePeer, attributes: Readonly<Record<string, string>>): boolean {
    const { nowMs, tie, outbox, witnessObjects, replica, timing, timers, waits } = this.#context;
    if (this.#turn === undefined) {
      // A peer with a longer detection timeout notices the tie later.
      const lagMs = Math.max(...detectionTimeouts(replica.state, timing)) - timing.detectionMs;
      const { turn, reason } = tieTurn(this.#context, peer, attributes);
      const delayMs = (CLAIM_TURN_MS + lagMs) * turn;
      this.#turn = { atMs: nowMs + delayMs, reason };
      const text = `${peer.peer} is unreachable: the S3 tiebreaker decides which node continues`;
      outbox.log('warn', 'tie', text, { target: peer.peer, delayMs });
    }
    const wait = {
      name: 'turn',
      awaited: 'the turn to claim the S3 tiebreaker against NODE',
      reason: this.#turn.reason,
    };
    if (waits.lasts(wait, peer.peer, this.#turn.atMs)) return false;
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
    this.#turn = undefined;
    this.#context.tie.claim = undefined;
  }
}
