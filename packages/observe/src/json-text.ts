/** The value of an answer that is JSON already, in pieces: it is neither read nor written again. */
export class JsonText {
  readonly #pieces: Iterable<string>;

  constructor(pieces: Iterable<string>) {
    this.#pieces = pieces;
  }

  pieces(): Iterable<string> {
    return this.#pieces;
  }
}
