import { HoldfastError } from '@holdfast/model';

/** A line and column in a document. Both start at 1, and columns count UTF-16 code units. */
export interface LineColumn {
  readonly line: number;
  readonly column: number;
}

const BLOCK_BYTES = 4096;
const LINE_FEED = 10;

/**
 * The bytes of an XML document. Parsers work with byte offsets, which are converted to line and column only for
 * messages, using an index that is built on first use.
 */
export class XmlDocument {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** Offset at which the content starts, after any byte order mark. */
  readonly start: number;
  readonly #source: string | undefined;
  /** Line and column of the first byte of each block. */
  #lines: Uint32Array | undefined;
  #columns: Uint32Array | undefined;

  constructor(input: string | Uint8Array, source?: string) {
    this.bytes = typeof input === 'string' ? new TextEncoder().encode(input) : input;
    this.view = new DataView(this.bytes.buffer, this.bytes.byteOffset, this.bytes.byteLength);
    const [first, second, third] = this.bytes;
    this.start = first === 0xef && second === 0xbb && third === 0xbf ? 3 : 0;
    this.#source = source;
  }

  /**
   * Compares the bytes at `from` with those at `later`, and returns the offset of the first difference, at most `end`.
   * Reads eight bytes at a time as doubles, which is exact because the already parsed range contains no NUL.
   */
  sameUntil(from: number, later: number, end: number): number {
    const { bytes, view } = this;
    const shift = later - from;
    const lastWord = Math.min(end, view.byteLength - shift) - 8;
    let at = from;
    while (at <= lastWord && view.getFloat64(at, true) === view.getFloat64(at + shift, true)) at += 8;
    while (at < end && bytes[at] === bytes[at + shift]) at++;
    return at;
  }

  lineColumnOf(at: number): LineColumn {
    if (this.#lines === undefined) this.#index();
    const block = Math.floor(at / BLOCK_BYTES);
    const from = Math.max(block * BLOCK_BYTES, this.start);
    return this.#count(from, at, this.#lines?.[block] ?? 1, this.#columns?.[block] ?? 1);
  }

  /** @throws HoldfastError XML_SYNTAX at the given offset, always */
  fail(problem: string, at: number): never {
    throw new HoldfastError('XML_SYNTAX', { problem }, this.position(at));
  }

  position(at: number): LineColumn & { source?: string } {
    return this.#source === undefined
      ? this.lineColumnOf(at)
      : { source: this.#source, ...this.lineColumnOf(at) };
  }

  #index(): void {
    const blocks = Math.floor(this.bytes.length / BLOCK_BYTES) + 1;
    this.#lines = new Uint32Array(blocks);
    this.#columns = new Uint32Array(blocks);
    let place: LineColumn = { line: 1, column: 1 };
    for (let block = 0; block < blocks; block++) {
      this.#lines[block] = place.line;
      this.#columns[block] = place.column;
      const from = Math.max(block * BLOCK_BYTES, this.start);
      place = this.#count(from, (block + 1) * BLOCK_BYTES, place.line, place.column);
    }
  }

  #count(from: number, to: number, line: number, column: number): LineColumn {
    const { bytes } = this;
    const end = Math.min(to, bytes.length);
    for (let at = from; at < end; at++) {
      const byte = bytes[at] as number;
      if (byte === LINE_FEED) {
        line++;
        column = 1;
      } else if (byte < 0x80 || byte >= 0xf0) column += byte < 0x80 ? 1 : 2;
      else if (byte >= 0xc0) column++;
    }
    return { line, column };
  }
}
