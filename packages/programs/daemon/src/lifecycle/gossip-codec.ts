import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { HoldfastError } from '@holdfast/model';

/**
 * Payloads with more characters than this are compressed. Gossip is limited to 1 MiB, which the status of about 4,000
 * resources exceeds, but that status is highly repetitive.
 */
const PLAIN_CHARS = 64 * 1024;
/** Limit on the decompressed size in bytes, enough for the status of 100,000 resources. */
const MAX_INFLATED_BYTES = 32 * 1024 * 1024;
/** The first byte of a compressed payload, which cannot start a JSON document. */
const COMPRESSED = 0;

/** Encodes a gossip payload. It needs no cluster id, because only this cluster's nodes are admitted. */
export function encodeGossip(payload: unknown): Uint8Array {
  const text = JSON.stringify(payload);
  if (text.length <= PLAIN_CHARS) return new TextEncoder().encode(text);
  return Buffer.concat([Buffer.of(COMPRESSED), deflateRawSync(text, { level: 1 })]);
}

/** @throws HoldfastError FRAME_MALFORMED */
export function decodeGossip(bytes: Uint8Array): unknown {
  try {
    const plain =
      bytes[0] === COMPRESSED
        ? inflateRawSync(bytes.subarray(1), { maxOutputLength: MAX_INFLATED_BYTES })
        : bytes;
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(plain));
  } catch {
    throw new HoldfastError('FRAME_MALFORMED', { problem: 'the gossip payload is not JSON' });
  }
}
