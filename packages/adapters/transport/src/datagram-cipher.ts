import {
  createCipheriv,
  createDecipheriv,
  createHash,
  createSecretKey,
  type KeyObject,
  randomBytes,
} from 'node:crypto';

// A datagram is the key's id, a counter, the encrypted text and a tag. The first two are the associated data.
const ALGORITHM = 'chacha20-poly1305';
const KEY_BYTES = 32;
const ID_BYTES = 8;
const COUNTER_BYTES = 6;
const HEADER_BYTES = ID_BYTES + COUNTER_BYTES;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** Only a test of the MTU comes near this. All other datagrams fit into the smallest MTU that IPv6 allows. */
export const MAX_DATAGRAM_BYTES = 9000;
export const OVERHEAD_BYTES = HEADER_BYTES + TAG_BYTES;
/** A datagram that this many later ones have overtaken is dropped. */
const WINDOW = 64;

export interface DatagramKey {
  /** The key in base64. */
  readonly key: string;
  /** The counter of the next datagram. Earlier ones were meant for an earlier process of the receiver. */
  readonly next: number;
}

/** What a link's hello says about the datagrams of its sender. */
export interface DatagramOffer extends DatagramKey {
  /** The unused key to which the sender changes once this hello has arrived. */
  readonly nextKey: string;
  /** Set if the sender of the hello answers tests of the MTU. Versions up to 0.12.0 do not. */
  readonly answersLarge?: true;
}

/** Returns the offer in a hello, or undefined if there is no valid one. */
export function readOffer(value: unknown): DatagramOffer | undefined {
  const { key, next, nextKey, answersLarge } = (value ?? {}) as Partial<Record<keyof DatagramOffer, unknown>>;
  if (!isKey(key) || typeof next !== 'number' || !Number.isSafeInteger(next) || next < 0) return undefined;
  return isKey(nextKey) ? { key, next, nextKey, ...(answersLarge === true && { answersLarge }) } : undefined;
}

function isKey(value: unknown): value is string {
  return typeof value === 'string' && Buffer.from(value, 'base64').length === KEY_BYTES;
}

/** Returns the id of the key that a datagram claims to be sealed with. */
export function keyIdOf(datagram: Buffer): string {
  return datagram.toString('hex', 0, ID_BYTES);
}

/** Encrypts the datagrams of one link and direction. Key and counter live and die together, so no nonce repeats. */
export class DatagramSealer {
  readonly #key = randomBytes(KEY_BYTES);
  /** Given raw bytes instead, Node would create an error with a stack trace for every datagram. */
  readonly #keyObject = createSecretKey(this.#key);
  readonly #id = idOf(this.#key);
  #next = 0;

  get offer(): DatagramKey {
    return { key: this.#key.toString('base64'), next: this.#next };
  }

  seal(text: Uint8Array): Buffer {
    const header = Buffer.concat([this.#id], HEADER_BYTES);
    header.writeUIntBE(this.#next++, ID_BYTES, COUNTER_BYTES);
    const cipher = createCipheriv(ALGORITHM, this.#keyObject, nonceOf(header), { authTagLength: TAG_BYTES });
    cipher.setAAD(header, { plaintextLength: text.length });
    return Buffer.concat([header, cipher.update(text), cipher.final(), cipher.getAuthTag()]);
  }
}

/** Decrypts the datagrams of one `DatagramSealer`, and accepts each at most once. */
export class DatagramOpener {
  readonly keyId: string;
  readonly #key: KeyObject;
  /** The highest accepted counter for each remainder of `WINDOW`. */
  readonly #accepted: number[];
  #highest: number;

  constructor({ key, next }: DatagramKey) {
    const bytes = Buffer.from(key, 'base64');
    this.#key = createSecretKey(bytes);
    this.keyId = keyIdOf(idOf(bytes));
    this.#highest = next - 1;
    this.#accepted = new Array<number>(WINDOW).fill(this.#highest);
  }

  /** Returns the text, or undefined if the datagram is malformed, forged, repeated or too old. */
  open(datagram: Buffer): Buffer | undefined {
    if (datagram.length < HEADER_BYTES + TAG_BYTES || datagram.length > MAX_DATAGRAM_BYTES) return undefined;
    const counter = datagram.readUIntBE(ID_BYTES, COUNTER_BYTES);
    if (counter <= this.#highest - WINDOW || counter <= this.#accepted[counter % WINDOW]!) return undefined;
    const header = datagram.subarray(0, HEADER_BYTES);
    const sealed = datagram.subarray(HEADER_BYTES, -TAG_BYTES);
    const cipher = createDecipheriv(ALGORITHM, this.#key, nonceOf(header), { authTagLength: TAG_BYTES });
    cipher.setAAD(header, { plaintextLength: sealed.length }).setAuthTag(datagram.subarray(-TAG_BYTES));
    const text = cipher.update(sealed);
    try {
      cipher.final();
    } catch {
      return undefined;
    }
    this.#accepted[counter % WINDOW] = counter;
    this.#highest = Math.max(this.#highest, counter);
    return text;
  }
}

function idOf(key: Buffer): Buffer {
  return createHash('sha256').update(key).digest().subarray(0, ID_BYTES);
}

function nonceOf(header: Buffer): Buffer {
  return Buffer.concat([header.subarray(ID_BYTES)], NONCE_BYTES);
}
