import { hash } from 'node:crypto';
import { crc32 } from 'node:zlib';

/** Corruption found by verification. `openStore` converts it to STORE_CORRUPT with the store's path. */
export class StoreDamage extends Error {
  override readonly name = 'StoreDamage';
}

const SUM_LENGTH = 8;
const INDEX_DIGITS = 16;

/** Key of the head record, which summarizes the whole store as of the latest batch. */
export const HEAD_KEY = 'h';
const RECORD_PREFIX = 'r/';
const ENTRY_PREFIX = 'e/';

export function recordKey(name: string): string {
  return RECORD_PREFIX + name;
}

export function entryKey(index: number): string {
  return ENTRY_PREFIX + index.toString(16).padStart(INDEX_DIGITS, '0');
}

export type ParsedKey =
  | { readonly kind: 'head' }
  | { readonly kind: 'record'; readonly name: string }
  | { readonly kind: 'entry'; readonly index: number };

/** Parses a LevelDB key. @throws StoreDamage if it is not a valid key for this store */
export function parseKey(key: string): ParsedKey {
  if (key === HEAD_KEY) return { kind: 'head' };
  if (key.startsWith(RECORD_PREFIX)) return { kind: 'record', name: key.slice(RECORD_PREFIX.length) };
  const index = key.startsWith(ENTRY_PREFIX)
    ? Number.parseInt(key.slice(ENTRY_PREFIX.length), 16)
    : Number.NaN;
  if (!Number.isSafeInteger(index) || entryKey(index) !== key) {
    throw new StoreDamage(`unexpected key ${JSON.stringify(key.slice(0, 80))}`);
  }
  return { kind: 'entry', index };
}

/** Prefixes a body with its checksum. The checksum also covers the key, to detect swapped values. */
export function seal(key: string, body: string): string {
  return checksum(key, body) + body;
}

/** Verifies and strips the checksum. @throws StoreDamage on a mismatch */
export function unseal(key: string, value: string): string {
  const body = value.slice(SUM_LENGTH);
  if (value.length < SUM_LENGTH || value.slice(0, SUM_LENGTH) !== checksum(key, body)) {
    throw new StoreDamage(`the checksum of ${JSON.stringify(key.slice(0, 80))} does not match`);
  }
  return body;
}

function checksum(key: string, body: string): string {
  return crc32(body, crc32(`${key}\n`))
    .toString(16)
    .padStart(SUM_LENGTH, '0');
}

/** Returns the 64-bit hash that a record contributes to the digest of all records. */
export function recordFingerprint(key: string, value: string): bigint {
  return BigInt(`0x${hash('sha256', `${key}\n${value}`, 'hex').slice(0, 16)}`);
}
