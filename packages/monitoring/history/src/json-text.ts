/** A response value that is already serialized as JSON chunks, and is sent without being parsed. */
export class JsonText {
  readonly #pieces: Iterable<string>;

  constructor(pieces: Iterable<string>) {
    this.#pieces = pieces;
  }

  pieces(): Iterable<string> {
    return this.#pieces;
  }
}
