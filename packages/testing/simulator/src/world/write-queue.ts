import type { StoreOperation } from '@holdfast/ports';
import type { SimulatedDisk } from './disk.ts';
import type { SeededRandom } from './random.ts';

interface Write {
  readonly batch: readonly StoreOperation[];
  readonly done: () => void;
}

/** Unsynced writes to one disk. One sync persists them all, and a crash keeps only a prefix. */
export class WriteQueue {
  readonly #disk: SimulatedDisk;
  readonly #random: SeededRandom;
  #writes: Write[] = [];

  constructor(disk: SimulatedDisk, random: SeededRandom) {
    this.#disk = disk;
    this.#random = random;
  }

  get isEmpty(): boolean {
    return this.#writes.length === 0;
  }

  add(batch: readonly StoreOperation[], done: () => void): void {
    this.#writes.push({ batch, done });
  }

  /** Persists all queued writes and returns their completion callbacks, in order. */
  sync(): (() => void)[] {
    const writes = this.#writes;
    this.#writes = [];
    for (const { batch } of writes) this.#disk.apply(batch);
    return writes.map(({ done }) => done);
  }

  /** Simulates a crash, in which a random prefix of the unsynced batches reaches the disk. */
  crash(): void {
    const survivors = this.#random.integer(0, this.#writes.length);
    for (const { batch } of this.#writes.slice(0, survivors)) this.#disk.apply(batch);
    this.#writes = [];
  }
}
