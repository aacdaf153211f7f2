import { codec, HoldfastError } from '@holdfast/model';

/**
 * Parses a message of a peer.
 * @param problem describes a message that does not have the shape
 * @throws HoldfastError FRAME_MALFORMED
 */
export function readPeerMessage<T>(bytes: Uint8Array, shape: codec.Codec<T>, problem: string): T {
  try {
    return shape.decode(JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)), 0);
  } catch {
    throw new HoldfastError('FRAME_MALFORMED', { problem });
  }
}

/** Parses a JSON object whose fields the caller validates. @throws HoldfastError FRAME_MALFORMED */
export function readPeerObject(bytes: Uint8Array): Readonly<Record<string, unknown>> {
  return readPeerMessage(bytes, codec.record(codec.anything), 'not a JSON object');
}

/** Returns the entries that have the shape. A newer peer may send kinds that this version does not know. */
export function knownEntries<T>(shape: codec.Codec<T>, entries: readonly unknown[]): T[] {
  return entries.filter((each) => codec.accepts(shape, each));
}
