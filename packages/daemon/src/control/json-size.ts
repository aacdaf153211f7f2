const [QUOTE, BACKSLASH, COMMA] = [0x22, 0x5c, 0x2c];
const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

/**
 * Measures a JSON document as it arrives. The time to parse and validate a body depends on its number of values, and a
 * body of empty objects has twenty times as many as a configuration of the same length.
 */
export class JsonSize {
  /** The number of arrays and objects, plus one for each element after their first. */
  values = 0;
  /** Deepest nesting so far. */
  depth = 0;
  #open = 0;
  #inString = false;
  #isEscaped = false;

  add(chunk: Uint8Array): void {
    for (const byte of chunk) {
      if (this.#isEscaped) this.#isEscaped = false;
      else if (byte === QUOTE) this.#inString = !this.#inString;
      else if (this.#inString) this.#isEscaped = byte === BACKSLASH;
      else if (byte === COMMA) this.values++;
      else if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) this.#open--;
      else if (byte === OPEN_LIST || byte === OPEN_OBJECT) {
        this.values++;
        this.depth = Math.max(this.depth, ++this.#open);
      }
    }
  }
}
