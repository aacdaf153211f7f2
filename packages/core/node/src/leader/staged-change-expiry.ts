import type { NodeContext } from '../node-context.ts';

/** Idle time after which a staged change is abandoned, in milliseconds. A part normally takes one commit round. */
const IDLE_TIMEOUT_MS = 60_000;

interface Seen {
  readonly parts: number;
  readonly sinceMs: number;
}

/** Expires staged changes whose client has stopped sending parts, so that all nodes discard them. */
export class StagedChangeExpiry {
  readonly #context: NodeContext;
  readonly #seen = new Map<string, Seen>();

  constructor(context: NodeContext) {
    this.#context = context;
  }

  advance(): void {
    const { replica, nowMs } = this.#context;
    const { staged } = replica.state;
    if (staged.size === 0 && this.#seen.size === 0) return;
    for (const id of this.#seen.keys()) if (staged.count(id) === 0) this.#seen.delete(id);
    for (const [id, parts] of staged.progress()) {
      const known = this.#seen.get(id);
      if (known?.parts !== parts) this.#seen.set(id, { parts, sinceMs: nowMs });
      else if (nowMs >= known.sinceMs + IDLE_TIMEOUT_MS) {
        this.#seen.set(id, { parts, sinceMs: nowMs });
        replica.propose([{ kind: 'unstage', id, parts }]);
      }
    }
  }

  nextDeadlineMs(): number {
    let soonestMs = Number.POSITIVE_INFINITY;
    for (const { sinceMs } of this.#seen.values()) soonestMs = Math.min(soonestMs, sinceMs + IDLE_TIMEOUT_MS);
    return soonestMs;
  }
}
