import { codec, HoldfastError } from '@holdfast/model';

/** Validates parsed JSON. Every `codec.Codec` is one. */
export type Decoder<T> = Pick<codec.Codec<T>, 'decode'>;

/** Encodes a request or response as UTF-8 JSON. */
export function encodeJson(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

/** Parses a message of a peer. @throws HoldfastError FRAME_MALFORMED */
export function decodeJson<T>(bytes: Uint8Array, shape: Decoder<T>): T {
  try {
    return shape.decode(JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)), 0);
  } catch (error) {
    const path = error instanceof codec.DecodeError ? `message${error.path} ` : '';
    throw new HoldfastError('FRAME_MALFORMED', { problem: `${path}${(error as Error).message}` });
  }
}

/** Returns the entries that have the shape. A newer peer may send kinds that this version does not know. */
export function knownEntries<T>(shape: codec.Codec<T>, entries: readonly unknown[]): T[] {
  return entries.filter((each) => codec.accepts(shape, each));
}
