import { CHARACTERS } from './characters.ts';
import type { XmlDocument } from './xml-document.ts';
import { decodeText } from './xml-text.ts';

const MAX_LENGTH = 128;
const MAX_STRINGS = 200_000;
const MAX_PROBES = 16;
const INITIAL_SLOTS = 4096;
const QUOTES = /["']/;

/** A prediction context, such as the first attribute of a tag. Holds the index of the string last seen there. */
export interface PredictionContext {
  last: number;
}

/**
 * Interns the strings of a document, because a status section repeats a few thousand values hundreds of thousands of
 * times. A hash table over the raw bytes finds known strings without decoding them. To bound the cost, a string is not
 * interned if it is long, the table is full, or it needs too many probes (crafted collisions). Nodes have similar
 * status, so the next string is first predicted from the last one seen in the same context.
 */
export class StringInterner {
  readonly #document: XmlDocument;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  /** The interned strings by index, with their start, end and hash. Index 0 is the empty string, which has no slot. */
  readonly #strings: string[] = [''];
  readonly #starts: number[] = [0];
  readonly #ends: number[] = [0];
  readonly #hashes: number[] = [0];
  /** For each string, the index of the string that last followed it. */
  readonly #successors: number[] = [0];
  /** Indexes of strings that contain quotes. They are never predicted, as a match could run past the closing quote. */
  readonly #quoted = new Set<number>();
  /** The hash table. Each slot holds a string index, or 0 if it is free. */
  #slots = new Int32Array(INITIAL_SLOTS);

  constructor(document: XmlDocument) {
    this.#document = document;
    this.#bytes = document.bytes;
    this.#view = document.view;
  }

  /**
   * Returns the end offset of the value at `from` if it is the one predicted for this context, otherwise 0. After a
   * match, `lastOf` returns the string. `quote` is the byte that terminates the value.
   */
  matchPredicted(context: PredictionContext, from: number, quote: number): number {
    const expected = this.#successors[context.last] as number;
    const to = from + (this.#ends[expected] as number) - (this.#starts[expected] as number);
    if (this.#bytes[to] !== quote || !this.#isSame(expected, from, to)) return 0;
    context.last = expected;
    return to;
  }

  /** Returns the string last seen in a context. */
  lastOf(context: PredictionContext): string {
    return this.#strings[context.last] as string;
  }

  /** Interns the bytes between two offsets and updates `context`. @throws HoldfastError XML_SYNTAX if not UTF-8 */
  intern(from: number, to: number, context?: PredictionContext): string {
    if (from === to) return '';
    if (to - from > MAX_LENGTH) return this.decode(from, to);
    const hash = this.#hash(from, to);
    const slots = this.#slots;
    const mask = slots.length - 1;
    let slot = hash & mask;
    for (let probe = 0; probe < MAX_PROBES; probe++) {
      const known = slots[slot] as number;
      if (known === 0) return this.#add(from, to, hash, slot, context);
      if (this.#hashes[known] === hash && this.#isSame(known, from, to)) {
        if (context !== undefined) this.#recordSuccessor(context, known);
        return this.#strings[known] as string;
      }
      slot = (slot + 1) & mask;
    }
    return this.decode(from, to);
  }

  /** Decodes the bytes between two offsets without interning. @throws HoldfastError XML_SYNTAX if not UTF-8 */
  decode(from: number, to: number): string {
    try {
      return this.#decoder.decode(this.#bytes.subarray(from, to));
    } catch {
      return this.#document.fail('the text is not valid UTF-8', from);
    }
  }

  /** Decodes the bytes between two offsets and resolves entities; see `decodeText`. @throws HoldfastError XML_SYNTAX */
  resolve(from: number, to: number, inAttribute: boolean): string {
    const text = decodeText(this.decode(from, to), inAttribute);
    if (typeof text === 'string') return text;
    let at = this.#bytes.indexOf(CHARACTERS.ampersand, from);
    for (let i = 0; i < text.ampersands; i++) at = this.#bytes.indexOf(CHARACTERS.ampersand, at + 1);
    return this.#document.fail(text.problem, at);
  }

  #hash(from: number, to: number): number {
    const bytes = this.#bytes;
    let hash = to - from;
    for (let at = from; at < to; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
    return hash ^ (hash >>> 15);
  }

  /** Compares eight bytes at a time as floating-point numbers; see `XmlDocument.sameUntil`. */
  #isSame(known: number, from: number, to: number): boolean {
    let at = this.#starts[known] as number;
    if ((this.#ends[known] as number) - at !== to - from) return false;
    const view = this.#view;
    let other = from;
    while (other + 8 <= to && view.getFloat64(at, true) === view.getFloat64(other, true)) {
      at += 8;
      other += 8;
    }
    const bytes = this.#bytes;
    for (; other < to; other++, at++) if (bytes[at] !== bytes[other]) return false;
    return true;
  }

  #recordSuccessor(context: PredictionContext, known: number): void {
    if (this.#quoted.size > 0 && this.#quoted.has(known)) return;
    this.#successors[context.last] = known;
    context.last = known;
  }

  #add(from: number, to: number, hash: number, slot: number, context: PredictionContext | undefined): string {
    const text = this.decode(from, to);
    const count = this.#strings.length;
    if (count >= MAX_STRINGS) return text;
    this.#strings.push(text);
    this.#starts.push(from);
    this.#ends.push(to);
    this.#hashes.push(hash);
    this.#successors.push(count);
    if (QUOTES.test(text)) this.#quoted.add(count);
    if (context !== undefined) this.#recordSuccessor(context, count);
    this.#slots[slot] = count;
    if (count * 2 > this.#slots.length) this.#grow();
    return text;
  }

  #grow(): void {
    const slots = new Int32Array(this.#slots.length * 2);
    const mask = slots.length - 1;
    for (let known = 1; known < this.#hashes.length; known++) {
      let slot = (this.#hashes[known] as number) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = known;
    }
    this.#slots = slots;
  }
}
