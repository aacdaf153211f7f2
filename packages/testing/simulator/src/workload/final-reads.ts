import type { World } from '../world/world.ts';
import { countersIn } from './counter-client.ts';

/** The final configuration reads. Every node must respond (L4) with every acknowledged write (S3). */
export class FinalReads {
  readonly #world: World;
  readonly #open = new Set<string>();

  constructor(world: World) {
    this.#world = world;
  }

  start(): void {
    const { writes } = this.#world.checkers;
    const floor = writes.floor();
    for (const name of this.#world.design.hostNames) {
      this.#open.add(name);
      this.#world.request(name, { kind: 'configuration' }, (response) => {
        if (!response.ok) return;
        this.#open.delete(name);
        writes.read(name, floor, countersIn(response.value));
      });
    }
  }

  check(): void {
    for (const name of this.#open) {
      this.#world.checkers.report(
        'L4-answers',
        `${name} gave no configuration at the end of the quiet phase`,
      );
    }
  }
}
