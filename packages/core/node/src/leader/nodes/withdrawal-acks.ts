import { isReachable } from '@holdfast/cluster-state';
import type { Uses } from '../../node-context.ts';

type Parts = Uses<'options' | 'replica' | 'membership' | 'timers' | 'timing'>;

/**
 * Commits an entry once no node can start a service that has lost `guarantee=availability` (rule 30). Until then, the
 * service may not return as an exclusive resource while a node is absent.
 */
export class WithdrawalAcks {
  readonly #parts: Parts;
  /**
   * An entry that was appended after the change had been committed. A node stores the commit index with every entry, so
   * one that has stored this entry applies the change even if it boots alone.
   */
  #marker: { readonly change: number; index: number | undefined } | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  advance(): void {
    const { replica, timers, timing } = this.#parts;
    const { state, consensus } = replica;
    if (!state.withdrawn) return;
    const { index } = state.withdrawn;
    if (this.#marker?.change !== index) {
      const marker = { change: index, index: undefined as number | undefined };
      this.#marker = marker;
      replica.propose([], (outcomes) => {
        if (outcomes === null && this.#marker === marker) this.#marker = undefined;
        marker.index = consensus.commitIndex;
      });
    }
    const markerIndex = this.#marker?.index;
    if (markerIndex === undefined) return;
    const stored = new Map(consensus.progress().map(({ name, matchIndex }) => [name, matchIndex]));
    const lacking = [...state.members.values()].filter(({ name, witness, status }) => {
      const hasStored =
        name === consensus.self
          ? consensus.writeStalledSinceMs(name) === undefined
          : (stored.get(name) ?? 0) >= markerIndex;
      return !witness && status !== 'new' && !hasStored;
    });
    if (lacking.length === 0) {
      this.#marker = { change: index, index: undefined };
      replica.propose([{ kind: 'withdrawalStored', index }]);
    } else if (lacking.every(({ name }) => isReachable(this.#parts, name)))
      timers.after('stored change', timing.detectionMs);
  }
}
