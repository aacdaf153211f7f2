import { HoldfastError } from '@holdfast/model';
import { CHARACTERS, isForbidden, nameEnd, spaceEnd } from './characters.ts';
import type { PredictionContext, StringInterner } from './string-interner.ts';
import type { XmlDocument } from './xml-document.ts';
import { XmlShape, type XmlTag } from './xml-tag.ts';

const { greater, slash, equals, quote, apostrophe, less, ampersand } = CHARACTERS;

/** A parsed start tag with its byte offsets. Reused for later tags of the same name. */
class ParsedTag implements XmlTag {
  readonly name: string;
  shape: XmlShape;
  readonly values: string[] = [];
  at = 0;
  nameEnd = 0;
  /** For each value, the offset of its opening quote and the offset after its closing quote. */
  readonly starts: number[] = [];
  readonly ends: number[] = [];

  readonly #document: XmlDocument;

  constructor(name: string, shape: XmlShape, document: XmlDocument) {
    this.name = name;
    this.shape = shape;
    this.#document = document;
  }

  get line(): number {
    return this.#document.lineColumnOf(this.at).line;
  }

  get column(): number {
    return this.#document.lineColumnOf(this.at).column;
  }

  endOf(count: number): number {
    return count === 0 ? this.nameEnd : (this.ends[count - 1] as number);
  }
}

/** Two alternating buffers for the tags of one name: the previous tag and the next one. */
class TagBuffers {
  last: ParsedTag;
  next: ParsedTag;
  /** The string prediction context for each attribute index. */
  readonly contexts: PredictionContext[] = [];
  /** The buffers of the tag name that followed this name last time, and is predicted to follow it again. */
  successor: TagBuffers | undefined;

  constructor(name: string, shape: XmlShape, document: XmlDocument) {
    this.last = new ParsedTag(name, shape, document);
    this.next = new ParsedTag(name, shape, document);
  }
}

/** Returned instead of an offset if the document ends inside a tag. */
export const INCOMPLETE = -1;

/**
 * Parses start tags. In generated XML, a tag usually differs from the previous tag of the same name in only a few
 * values. The two tags are therefore compared eight bytes at a time: the previous strings are reused where the bytes
 * match, and only the differences are parsed character by character.
 */
export class TagReader {
  readonly #document: XmlDocument;
  readonly #bytes: Uint8Array;
  readonly #strings: StringInterner;
  readonly #empty = XmlShape.empty();
  readonly #byName = new Map<string, TagBuffers>();
  #buffers: TagBuffers | undefined;
  readonly #maxAttributes: number;
  tag: XmlTag;

  constructor(document: XmlDocument, strings: StringInterner, maxAttributes: number) {
    this.#document = document;
    this.#bytes = document.bytes;
    this.#strings = strings;
    this.#maxAttributes = maxAttributes;
    this.tag = new ParsedTag('', this.#empty, document);
  }

  /**
   * Parses the tag that starts at `at`. Returns the offset of its closing `>` or `/`, or INCOMPLETE.
   * @throws HoldfastError XML_SYNTAX, XML_LIMIT
   */
  read(at: number): number {
    const bytes = this.#bytes;
    const end = nameEnd(bytes, at + 1);
    const buffers = this.#buffersOf(at + 1, end);
    if (end >= bytes.length) return INCOMPLETE;
    if (end === at + 1) this.#document.fail('a tag has no name', at);
    const { last, next } = buffers;
    buffers.last = next;
    buffers.next = last;
    next.at = at;
    next.nameEnd = end;
    this.tag = next;
    return this.#attributes(last, next);
  }

  #buffersOf(from: number, to: number): TagBuffers {
    const expected = this.#buffers?.successor;
    if (expected !== undefined && this.#hasName(expected.last.name, from, to)) {
      this.#buffers = expected;
      return expected;
    }
    const name = this.#strings.intern(from, to);
    let buffers = this.#byName.get(name);
    if (buffers === undefined) {
      buffers = new TagBuffers(name, this.#empty, this.#document);
      this.#byName.set(name, buffers);
    }
    if (this.#buffers !== undefined) this.#buffers.successor = buffers;
    this.#buffers = buffers;
    return buffers;
  }

  #hasName(name: string, from: number, to: number): boolean {
    if (name.length !== to - from) return false;
    for (let i = 0; i < name.length; i++) if (name.charCodeAt(i) !== this.#bytes[from + i]) return false;
    return true;
  }

  #attributes(last: ParsedTag, tag: ParsedTag): number {
    const bytes = this.#bytes;
    const known = last.shape.names;
    const lastEnd = last.endOf(known.length);
    // `count` and `seen` are the numbers of attributes processed in this tag and in the previous one. `shape` stays
    // unset while the attribute names of the two tags match.
    let count = 0;
    let seen = 0;
    let shape: XmlShape | undefined;
    for (;;) {
      const before = tag.endOf(count);
      const shift = before - last.endOf(seen);
      const same = this.#document.sameUntil(before - shift, before, lastEnd);
      for (; seen < known.length && (last.ends[seen] as number) <= same; seen++, count++) {
        tag.values[count] = last.values[seen] as string;
        tag.starts[count] = (last.starts[seen] as number) + shift;
        tag.ends[count] = (last.ends[seen] as number) + shift;
        shape = shape?.with(known[seen] as string);
      }
      let name: string | undefined;
      if (seen < known.length && (last.starts[seen] as number) <= same) {
        name = known[seen] as string;
        tag.starts[count] = (last.starts[seen] as number) + shift;
      } else {
        const from = tag.endOf(count);
        const at = spaceEnd(bytes, from);
        const byte = bytes[at];
        if (byte === greater || byte === slash) {
          return this.#finish(tag, shape ?? last.shape.first(count), at);
        }
        if (byte === undefined) return INCOMPLETE;
        if (from === at) this.#document.fail('expected a space before the attribute', at);
        name = this.#name(tag, count, at);
      }
      if (name === undefined || !this.#value(tag, count, name)) return INCOMPLETE;
      if (shape !== undefined || name !== known[seen]) {
        shape = (shape ?? last.shape.first(count)).with(name);
      }
      if (name === known[seen]) seen++;
      else if (name === known[seen + 1]) seen += 2;
      count++;
      if (count > this.#maxAttributes) this.#tooMany(tag);
    }
  }

  #finish(tag: ParsedTag, shape: XmlShape, at: number): number {
    tag.shape = shape;
    const { repeated } = shape;
    if (repeated < 0) return at;
    const place = spaceEnd(this.#bytes, tag.endOf(repeated));
    return this.#document.fail(`duplicate attribute ${shape.names[repeated]}`, place);
  }

  /** Reads an attribute name and the `=` after it. Returns undefined if the document ends first. */
  #name(tag: ParsedTag, index: number, start: number): string | undefined {
    const bytes = this.#bytes;
    const end = nameEnd(bytes, start);
    let at = spaceEnd(bytes, end);
    if (at >= bytes.length) return undefined;
    if (end === start) this.#document.fail('an attribute has no name', start);
    const name = this.#strings.intern(start, end);
    if (bytes[at] !== equals) this.#document.fail(`the attribute ${name} has no value`, at);
    at = spaceEnd(bytes, at + 1);
    if (at >= bytes.length) return undefined;
    tag.starts[index] = at;
    return name;
  }

  /** Reads a quoted value. Returns false if the document ends first. */
  #value(tag: ParsedTag, index: number, name: string): boolean {
    const bytes = this.#bytes;
    const start = tag.starts[index] as number;
    const open = bytes[start];
    if (open !== quote && open !== apostrophe) {
      this.#document.fail(`the value of ${name} is not quoted`, start);
    }
    const place = this.#contextOf(index);
    const end = this.#strings.matchPredicted(place, start + 1, open);
    if (end > 0) {
      tag.values[index] = this.#strings.lastOf(place);
      tag.ends[index] = end + 1;
      return true;
    }
    let at = start + 1;
    let plain = true;
    for (let byte = bytes[at]; byte !== open; byte = bytes[++at]) {
      if (byte === undefined) return false;
      if (byte === less) this.#document.fail(`the value of ${name} contains an unescaped "<"`, at);
      if (byte === ampersand || byte < 32) {
        if (isForbidden(byte)) this.#document.fail(`the value of ${name} contains a control character`, at);
        plain = false;
      }
    }
    tag.values[index] = plain
      ? this.#strings.intern(start + 1, at, place)
      : this.#strings.resolve(start + 1, at, true);
    tag.ends[index] = at + 1;
    return true;
  }

  #contextOf(index: number): PredictionContext {
    const contexts = (this.#buffers as TagBuffers).contexts;
    let place = contexts[index];
    if (place === undefined) {
      place = { last: 0 };
      contexts[index] = place;
    }
    return place;
  }

  #tooMany(tag: ParsedTag): never {
    const details = { limit: this.#maxAttributes, what: 'attributes in one element' };
    throw new HoldfastError('XML_LIMIT', details, this.#document.position(tag.at));
  }
}
