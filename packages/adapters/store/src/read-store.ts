import type { StoredEntry, StoredState } from '@holdfast/ports';
import type { Level } from 'level';
import type { EncoderState } from './batch-encoder.ts';
import { decodeEntry, nextChain, splitChain } from './log-chain.ts';
import { parseKey, recordFingerprint, StoreDamage, unseal } from './record-codec.ts';
import { decodeHead, EMPTY_HEAD, type StoreHead } from './store-head.ts';

/** The result of reading and verifying the whole store. */
export interface ReadResult {
  readonly state: StoredState;
  readonly start: EncoderState;
}

interface Collected {
  head: StoreHead | undefined;
  readonly records: Map<string, unknown>;
  readonly fingerprints: Map<string, bigint>;
  readonly entries: StoredEntry[];
  readonly links: { readonly index: number; readonly chain: string; readonly body: string }[];
  digest: bigint;
}

/**
 * Reads all records and verifies them against the head record.
 *
 * @param acknowledged sequence number of the last batch that was acknowledged as durable
 * @throws StoreDamage at the first inconsistency (rule 16)
 */
export async function readStore(level: Level<string, string>, acknowledged: number): Promise<ReadResult> {
  const found: Collected = {
    head: undefined,
    records: new Map(),
    fingerprints: new Map(),
    entries: [],
    links: [],
    digest: 0n,
  };
  for await (const [key, value] of level.iterator()) collect(found, key, value);
  const head = found.head ?? emptyHead(found);
  if (head.sequence < acknowledged) {
    throw new StoreDamage(
      `batch ${acknowledged} was acknowledged but the newest one found is ${head.sequence}: recent writes are lost`,
    );
  }
  checkRecords(head, found);
  checkEntries(head, found);
  return {
    state: { records: found.records, entries: found.entries },
    start: { head, chains: found.links.map((link) => link.chain), fingerprints: found.fingerprints },
  };
}

function collect(found: Collected, key: string, value: string): void {
  const parsed = parseKey(key);
  if (parsed.kind === 'head') {
    found.head = decodeHead(value);
    return;
  }
  const content = unseal(key, value);
  if (parsed.kind === 'record') {
    const fingerprint = recordFingerprint(key, value);
    found.fingerprints.set(key, fingerprint);
    found.digest = BigInt.asUintN(64, found.digest + fingerprint);
    found.records.set(parsed.name, JSON.parse(content));
    return;
  }
  const { chain, body } = splitChain(content);
  found.links.push({ index: parsed.index, chain, body });
  found.entries.push(decodeEntry(parsed.index, body));
}

function emptyHead(found: Collected): StoreHead {
  if (found.records.size > 0 || found.entries.length > 0) {
    throw new StoreDamage('there are records but the head record is missing');
  }
  return EMPTY_HEAD;
}

function checkRecords(head: StoreHead, found: Collected): void {
  if (head.recordCount !== found.records.size) {
    throw new StoreDamage(`there are ${found.records.size} records instead of ${head.recordCount}`);
  }
  if (head.recordDigest !== found.digest.toString(16)) {
    throw new StoreDamage('the records do not match the digest in the head record');
  }
}

function checkEntries(head: StoreHead, found: Collected): void {
  let index = head.baseIndex;
  let chain = head.baseChain;
  for (const link of found.links) {
    index += 1;
    if (link.index !== index) {
      throw new StoreDamage(`expected log entry ${index}, found entry ${link.index}`);
    }
    chain = nextChain(chain, index, link.body);
    if (chain !== link.chain) throw new StoreDamage(`hash chain mismatch at log entry ${index}`);
  }
  if (index !== head.lastIndex || chain !== head.lastChain) {
    throw new StoreDamage(`the log ends at entry ${index} instead of ${head.lastIndex}`);
  }
}
