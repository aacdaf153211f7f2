import { assert, type StoredEntry, type StoreOperation } from '@holdfast/ports';
import { encodeEntry, joinChain, nextChain } from './log-chain.ts';
import { entryKey, recordFingerprint, recordKey, seal } from './record-codec.ts';
import type { StoreHead } from './store-head.ts';
import { STORE_FORMAT } from './store-options.ts';

export type LevelOperation =
  | { readonly type: 'put'; readonly key: string; readonly value: string }
  | { readonly type: 'del'; readonly key: string };

/** Bytes encoded or passed to LevelDB before yielding to the event loop; a few milliseconds of work. */
export const SLICE_BYTES = 512 * 1024;

export function addSize(sum: number, operation: LevelOperation): number {
  return sum + operation.key.length + (operation.type === 'put' ? operation.value.length : 0);
}

/** The state of a loaded store from which a `BatchEncoder` starts. */
export interface EncoderState {
  readonly head: StoreHead;
  /** Hash chain values of the stored entries, in order. */
  readonly chains: readonly string[];
  /** Fingerprint of each record by its key. */
  readonly fingerprints: ReadonlyMap<string, bigint>;
}

/**
 * Converts batches to LevelDB operations and tracks the resulting head record. The encoder runs ahead of the disk,
 * which is safe because no batch is skipped: it is either written or fails the store permanently.
 */
export class BatchEncoder {
  readonly #fingerprints: Map<string, bigint>;
  #chains: string[];
  #baseIndex: number;
  #baseChain: string;
  #digest: bigint;

  constructor(start: EncoderState) {
    this.#fingerprints = new Map(start.fingerprints);
    this.#chains = [...start.chains];
    this.#baseIndex = start.head.baseIndex;
    this.#baseChain = start.head.baseChain;
    this.#digest = BigInt(`0x${start.head.recordDigest}`);
  }

  /** Encodes one batch. @throws AssertionFailure if it would leave a gap in the log */
  encode(batch: readonly StoreOperation[]): LevelOperation[] {
    const result: LevelOperation[] = [];
    for (const operation of batch) this.#encodeOne(operation, result);
    return result;
  }

  /** Returns the head record as of all batches encoded so far. */
  head(sequence: number): StoreHead {
    return {
      format: STORE_FORMAT,
      sequence,
      baseIndex: this.#baseIndex,
      baseChain: this.#baseChain,
      lastIndex: this.#lastIndex,
      lastChain: this.#chains.at(-1) ?? this.#baseChain,
      recordCount: this.#fingerprints.size,
      recordDigest: this.#digest.toString(16),
    };
  }

  get #lastIndex(): number {
    return this.#baseIndex + this.#chains.length;
  }

  #encodeOne(operation: StoreOperation, result: LevelOperation[]): void {
    switch (operation.op) {
      case 'put':
        this.#put(operation.key, operation.value, result);
        break;
      case 'delete':
        this.#delete(operation.key, result);
        break;
      case 'append':
        for (const entry of operation.entries) this.#append(entry, result);
        break;
      case 'truncateFrom':
        this.#truncateFrom(operation.index, result);
        break;
      case 'compactTo':
        this.#compactTo(operation.index, result);
        break;
    }
  }

  #put(name: string, value: unknown, result: LevelOperation[]): void {
    const body = JSON.stringify(value);
    assert(body !== undefined, 'only JSON can be stored', { key: name });
    const key = recordKey(name);
    const sealed = seal(key, body);
    const fingerprint = recordFingerprint(key, sealed);
    this.#addToDigest(fingerprint - (this.#fingerprints.get(key) ?? 0n));
    this.#fingerprints.set(key, fingerprint);
    result.push({ type: 'put', key, value: sealed });
  }

  #delete(name: string, result: LevelOperation[]): void {
    const key = recordKey(name);
    this.#addToDigest(-(this.#fingerprints.get(key) ?? 0n));
    this.#fingerprints.delete(key);
    result.push({ type: 'del', key });
  }

  #append(entry: StoredEntry, result: LevelOperation[]): void {
    const expected = this.#lastIndex + 1;
    assert(entry.index === expected, 'entries must be appended without a gap', {
      index: entry.index,
      expected,
    });
    const body = encodeEntry(entry);
    const chain = nextChain(this.#chains.at(-1) ?? this.#baseChain, entry.index, body);
    this.#chains.push(chain);
    const key = entryKey(entry.index);
    result.push({ type: 'put', key, value: seal(key, joinChain(chain, body)) });
  }

  #truncateFrom(index: number, result: LevelOperation[]): void {
    assert(index > this.#baseIndex, 'a compacted entry cannot be truncated', {
      index,
      base: this.#baseIndex,
    });
    for (let at = index; at <= this.#lastIndex; at += 1) result.push({ type: 'del', key: entryKey(at) });
    this.#chains.length = Math.min(this.#chains.length, index - 1 - this.#baseIndex);
  }

  /** Deletes entries up to `index`. An index past the end lets a leader's snapshot replace the whole log. */
  #compactTo(index: number, result: LevelOperation[]): void {
    if (index <= this.#baseIndex) return;
    const removed = Math.min(index - this.#baseIndex, this.#chains.length);
    for (let at = 1; at <= removed; at += 1) {
      result.push({ type: 'del', key: entryKey(this.#baseIndex + at) });
    }
    this.#baseChain = this.#chains[removed - 1] ?? this.#baseChain;
    this.#chains = this.#chains.slice(removed);
    this.#baseIndex = index;
  }

  #addToDigest(difference: bigint): void {
    this.#digest = BigInt.asUintN(64, this.#digest + difference);
  }
}
