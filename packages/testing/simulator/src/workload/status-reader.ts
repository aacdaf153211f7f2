import type { StatusReport } from '@holdfast/protocol';
import type { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';

/** A client that periodically reads the status of a random node and passes it to the checker. */
export class StatusReader {
  readonly #world: World;
  readonly #random: SeededRandom;

  constructor(world: World, random: SeededRandom) {
    this.#world = world;
    this.#random = random;
  }

  start(): void {
    const { queue, checkers, design } = this.#world;
    queue.after(this.#random.exponential(5000), () => {
      const name = this.#random.pick(design.hostNames);
      const sentMs = queue.nowMs;
      this.#world.request(name, { kind: 'status' }, (response) => {
        if (!response.ok) return;
        // A paused daemon responds only when it resumes, so accept any state since the request was sent.
        const heldMs = queue.nowMs - sentMs + this.#world.host(name).heldMs();
        checkers.labels.checkResponse(name, response.value as StatusReport, queue.nowMs, heldMs);
      });
      this.start();
    });
  }
}
