import { hash } from 'node:crypto';
import type { StoredEntry } from '@holdfast/ports';
import { StoreDamage } from './record-codec.ts';

/** The hash chain value before the first entry of a new store. */
export const CHAIN_START = '0'.repeat(32);
const CHAIN_LENGTH = CHAIN_START.length;

/** Returns the hash chain value after an entry, which covers its index, its body and all earlier entries. */
export function nextChain(previous: string, index: number, body: string): string {
  return hash('sha256', `${previous}\n${index}\n${body}`, 'hex').slice(0, CHAIN_LENGTH);
}

export function encodeEntry(entry: StoredEntry): string {
  return JSON.stringify([entry.term, entry.kind, entry.payload ?? null]);
}

/** Decodes a log entry. @throws StoreDamage if the body is not a valid entry */
export function decodeEntry(index: number, body: string): StoredEntry {
  const fields: unknown = JSON.parse(body);
  if (!Array.isArray(fields) || fields.length !== 3) throw new StoreDamage(`log entry ${index} is malformed`);
  const [term, kind, payload] = fields as [unknown, unknown, unknown];
  if (typeof term !== 'number' || (kind !== 'noop' && kind !== 'voters' && kind !== 'command')) {
    throw new StoreDamage(`log entry ${index} is malformed`);
  }
  return { index, term, kind, payload };
}

/** Returns an entry's stored value without the checksum: its hash chain value followed by its body. */
export function joinChain(chain: string, body: string): string {
  return chain + body;
}

export function splitChain(value: string): { chain: string; body: string } {
  return { chain: value.slice(0, CHAIN_LENGTH), body: value.slice(CHAIN_LENGTH) };
}
