import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { Replica } from './replica.ts';

type Done = NonNullable<Parameters<Replica['propose']>[1]>;

/** Remembers the subjects of the log entries in flight, so that a part of the leader proposes each only once. */
export class KeyedProposals<Key> {
  readonly #replica: Pick<Replica, 'propose'>;
  readonly #inFlight = new Set<Key>();

  constructor(replica: Pick<Replica, 'propose'>) {
    this.#replica = replica;
  }

  has(key: Key): boolean {
    return this.#inFlight.has(key);
  }

  /** The keys are free again when `done` is called, whether or not the entry was committed. */
  propose(keys: readonly Key[], commands: readonly ReplicatedCommand[], done?: Done): void {
    for (const key of keys) this.#inFlight.add(key);
    this.#replica.propose(commands, (outcomes) => {
      for (const key of keys) this.#inFlight.delete(key);
      done?.(outcomes);
    });
  }
}
