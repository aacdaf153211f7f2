import type { Uses } from '../node-context.ts';

type Context = Uses<'timers' | 'replica'>;

/** Idle time after which a staged change is abandoned, in milliseconds. A part normally takes one commit round. */
const IDLE_TIMEOUT_MS = 60_000;

interface Seen {
  readonly parts: number;
  readonly untilMs: number;
}

/** Expires staged changes whose client has stopped sending parts, so that all nodes discard them. */
export class StagedChangeExpiry {
  readonly #context: Context;
  readonly #seen = new Map<string, Seen>();

  constructor(context: Context) {
    this.#context = context;
  }

  advance(): void {
    const { replica, timers } = this.#context;
    const { staged } = replica.state;
    if (staged.size === 0 && this.#seen.size === 0) return;
    for (const id of this.#seen.keys()) if (staged.count(id) === 0) this.#seen.delete(id);
    for (const [id, parts] of staged.progress()) {
      const known = this.#seen.get(id);
      const isIdle = known?.parts === parts;
      if (isIdle && !timers.hasPassed('staged change', known.untilMs)) continue;
      this.#seen.set(id, { parts, untilMs: timers.after('staged change', IDLE_TIMEOUT_MS) });
      if (isIdle) replica.propose([{ kind: 'unstage', id, parts }]);
    }
  }
}
