import { codec, HoldfastError } from '@holdfast/model';
import type { Envelope } from './peer-message.ts';
import { isPeerMessage, name } from './peer-shapes.ts';

const { accepts, count, lenient } = codec;
const anyObject = lenient({});

/**
 * Maximum frame size in bytes. It must fit the `explain` response of a large cluster, which a follower receives in one
 * frame and relays to its client. Snapshots and large changes are sent in parts; whole configurations are never sent.
 */
export const MAX_FRAME_BYTES = 48 * 1024 * 1024;
const ENCODER = new TextEncoder();
/**
 * Size of the shared buffer for small frames, since allocating memory for each heartbeat costs more than encoding it.
 * No region is written twice, so a frame stays valid for as long as it is referenced.
 */
const POOL_BYTES = 64 * 1024;
const MAX_POOLED_CHARS = 2 * 1024;
let pool = new Uint8Array(0);
let pooled = 0;
const DECODER = new TextDecoder('utf-8', { fatal: true });
/** Maximum number of messages in one envelope. @public */
export const MAX_PARTS = 10_000;

/** Encodes an envelope. @throws HoldfastError FRAME_TOO_LARGE */
export function encodeEnvelope(envelope: Envelope): Uint8Array {
  const text = JSON.stringify(envelope);
  if (text.length <= MAX_POOLED_CHARS) return encodeSmall(text);
  const bytes = ENCODER.encode(text);
  if (bytes.length > MAX_FRAME_BYTES) {
    throw new HoldfastError('FRAME_TOO_LARGE', { size: bytes.length, limit: MAX_FRAME_BYTES });
  }
  return bytes;
}

function encodeSmall(text: string): Uint8Array {
  // UTF-8 needs at most three bytes per UTF-16 code unit.
  if (pooled + 3 * text.length > pool.length) {
    pool = new Uint8Array(POOL_BYTES);
    pooled = 0;
  }
  const start = pooled;
  pooled += ENCODER.encodeInto(text, pool.subarray(start)).written;
  return pool.subarray(start, pooled);
}

/**
 * Decodes and validates a frame. An invalid frame is rejected as a whole (S13).
 *
 * @param cluster this node's cluster UUID
 * @throws HoldfastError FRAME_TOO_LARGE, FRAME_MALFORMED or WRONG_CLUSTER
 */
export function decodeEnvelope(bytes: Uint8Array, cluster: string): Envelope {
  if (bytes.length > MAX_FRAME_BYTES) {
    throw new HoldfastError('FRAME_TOO_LARGE', { size: bytes.length, limit: MAX_FRAME_BYTES });
  }
  return checkEnvelope(parse(bytes), cluster);
}

/** Validates an envelope that is already parsed. @throws HoldfastError FRAME_MALFORMED or WRONG_CLUSTER */
export function checkEnvelope(value: unknown, cluster: string): Envelope {
  if (!accepts(anyObject, value)) throw malformed('the envelope is not an object');
  const { cluster: theirs, incarnation, life, parts } = value as Record<string, unknown>;
  if (!accepts(name, theirs)) throw malformed('the cluster ID is missing or invalid');
  if (theirs !== cluster) throw new HoldfastError('WRONG_CLUSTER', { theirs: String(theirs), ours: cluster });
  if (!accepts(count, incarnation)) throw malformed('the incarnation number is missing or invalid');
  if (!accepts(name, life)) throw malformed('the incarnation ID is missing or invalid');
  if (!Array.isArray(parts) || parts.length > MAX_PARTS)
    throw malformed('the message list is missing or too long');
  for (const part of parts) {
    if (isPeerMessage(part)) continue;
    // Converting an object to a string throws if it has a field named `toString`.
    const kind = typeof part?.kind === 'object' ? 'object' : String(part?.kind);
    const problem = `invalid message of kind ${kind.slice(0, 40)}`;
    throw malformed(accepts(anyObject, part) ? problem : 'a message is not an object');
  }
  return value as unknown as Envelope;
}

function parse(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(DECODER.decode(bytes)) as unknown;
  } catch (error) {
    throw malformed(error instanceof Error ? error.message.slice(0, 100) : 'invalid JSON');
  }
}

function malformed(problem: string): HoldfastError {
  return new HoldfastError('FRAME_MALFORMED', { problem });
}
