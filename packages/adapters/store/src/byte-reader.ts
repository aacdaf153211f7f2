import { StoreDamage } from './record-codec.ts';

const POLYNOMIAL = 0x82f63b78;
const MASK_DELTA = 0xa282ead8;

const TABLE = Uint32Array.from({ length: 256 }, (_unused, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit += 1) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
  return crc >>> 0;
});

/** Computes LevelDB's masked CRC-32C, which stays effective over data that itself contains CRCs. */
export function maskedCrc32c(bytes: Uint8Array): number {
  let crc = 0xffff_ffff;
  for (let at = 0; at < bytes.length; at += 1) crc = (crc >>> 8) ^ TABLE[(crc ^ bytes[at]!) & 0xff]!;
  crc = (crc ^ 0xffff_ffff) >>> 0;
  return (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0;
}

/** A sequential reader for LevelDB's encodings. Reading past the end throws `StoreDamage`. */
export class ByteReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get atEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /** Reads a varint of up to 53 bits: seven bits per byte, least significant first. */
  varint(): number {
    let value = 0;
    for (let factor = 1; factor < 2 ** 56; factor *= 128) {
      const byte = this.take(1)[0]!;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    throw new StoreDamage('a LevelDB file contains a varint that is too long');
  }

  /** Reads a length-prefixed byte string. */
  slice(): Buffer {
    return this.take(this.varint());
  }

  take(count: number): Buffer {
    if (count > this.#bytes.length - this.#at) throw new StoreDamage('a LevelDB file is truncated');
    this.#at += count;
    return this.#bytes.subarray(this.#at - count, this.#at);
  }
}
