import { type RevisionedConfiguration, StreamableConfiguration } from '@holdfast/model';

const PIECE_LENGTH = 64 * 1024;

/** A configuration that has already been filtered for one user and serialized to JSON. */
export class SerializedConfiguration extends StreamableConfiguration {
  readonly #text: string;

  constructor(state: RevisionedConfiguration, text: string) {
    super(state);
    this.#text = text;
  }

  override toJSON(): unknown {
    return JSON.parse(this.#text);
  }

  override *pieces(): Generator<string, void> {
    for (let at = 0; at < this.#text.length; at += PIECE_LENGTH)
      yield this.#text.slice(at, at + PIECE_LENGTH);
  }
}
