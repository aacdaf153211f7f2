import type { SoleVoterNeeds } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../node-context.ts';
import { type TiePeer, tieTurn } from './tie-turn.ts';
import { RETRY_MS } from './witness-objects.ts';

/** Time that the one whose turn it is has to create the object, before the other one tries. Milliseconds. */
const TURN_MS = 1000;

/** Rule 19: creates the witness objects that decide between this member and the other one of two voters. */
export class TieClaim {
  readonly #context: NodeContext;
  /** Time at which it is this member's turn; undefined: nothing is to be decided. */
  #turnAtMs: number | undefined;
  #againAtMs = NEVER;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** Goes on with it. Returns true once all objects are this member's. */
  advance({ objects }: SoleVoterNeeds, peer: TiePeer, attributes: Readonly<Record<string, string>>): boolean {
    const { nowMs, tie, outbox, witnessObjects } = this.#context;
    if (this.#turnAtMs === undefined) {
      const delayMs = TURN_MS * tieTurn(this.#context, peer, attributes);
      this.#turnAtMs = nowMs + delayMs;
      const text = `${peer.peer} is not heard: who creates the witness object goes on`;
      outbox.log('warn', 'tie', text, { target: peer.peer, delayMs });
    }
    this.#againAtMs = this.#turnAtMs;
    if (nowMs < this.#turnAtMs) return false;
    this.#againAtMs = NEVER;
    for (const object of objects) {
      const answer = witnessObjects.ask('create', object, nowMs, NEVER);
      if (answer === undefined) continue;
      if (answer.problem !== undefined) this.#againAtMs = nowMs + RETRY_MS;
      tie.claim = answer;
    }
    return objects.every((object) => witnessObjects.isOwn(object));
  }

  /** The tie is over, or cannot be decided now. */
  standDown(): void {
    this.#turnAtMs = undefined;
    this.#againAtMs = NEVER;
    this.#context.tie.claim = undefined;
  }

  nextDeadlineMs(): number {
    return this.#againAtMs;
  }
}
