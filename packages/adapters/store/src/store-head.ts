import { CHAIN_START } from './log-chain.ts';
import { HEAD_KEY, StoreDamage, seal, unseal } from './record-codec.ts';
import { STORE_FORMAT } from './store-options.ts';

/** A summary of the whole store, written with every batch, that exposes any lost, stale or swapped record. */
export interface StoreHead {
  readonly format: number;
  /** Sequence number of the batch, starting at 1. */
  readonly sequence: number;
  /** The index just before the first stored entry; `baseChain` is the hash chain value at that index. */
  readonly baseIndex: number;
  readonly baseChain: string;
  readonly lastIndex: number;
  readonly lastChain: string;
  readonly recordCount: number;
  /** Sum of the fingerprints of all records, hexadecimal. */
  readonly recordDigest: string;
}

export const EMPTY_HEAD: StoreHead = {
  format: STORE_FORMAT,
  sequence: 0,
  baseIndex: 0,
  baseChain: CHAIN_START,
  lastIndex: 0,
  lastChain: CHAIN_START,
  recordCount: 0,
  recordDigest: '0',
};

export function encodeHead(head: StoreHead): string {
  return seal(HEAD_KEY, JSON.stringify(head));
}

/** Decodes the head record. @throws StoreDamage if it is corrupt or has an unknown format */
export function decodeHead(value: string): StoreHead {
  const head = JSON.parse(unseal(HEAD_KEY, value)) as StoreHead;
  if (head.format !== STORE_FORMAT) {
    throw new StoreDamage(`unsupported store format ${head.format}: expected ${STORE_FORMAT}`);
  }
  return head;
}
