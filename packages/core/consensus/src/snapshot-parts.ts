/** The initial value of a running checksum. */
export const emptyChecksum = 0x811c9dc5;

/** Extends an FNV-1a checksum with `text`. It detects mixed-up or corrupt parts, but not forgery. */
export function continueChecksum(checksum: number, text: string): number {
  let sum = checksum;
  for (let at = 0; at < text.length; at++) sum = Math.imul(sum ^ text.charCodeAt(at), 0x01000193);
  return sum >>> 0;
}

export interface Part {
  readonly text: string;
  /** Running checksum over this part and all earlier ones. */
  readonly checksum: number;
}

/** A serialized snapshot split into parts. Checksums are computed lazily, so a large one is not hashed at once. */
export class SnapshotParts {
  /** The number of parts; at least 1. */
  readonly count: number;
  readonly #text: string;
  readonly #partChars: number;
  readonly #checksums: number[] = [];

  constructor(text: string, partChars: number) {
    this.#text = text;
    this.#partChars = partChars;
    this.count = Math.max(1, Math.ceil(text.length / partChars));
  }

  at(part: number): Part {
    const checksums = this.#checksums;
    for (let next = checksums.length; next <= part; next++) {
      checksums.push(continueChecksum(checksums[next - 1] ?? emptyChecksum, this.#textOf(next)));
    }
    return { text: this.#textOf(part), checksum: checksums[part] ?? emptyChecksum };
  }

  #textOf(part: number): string {
    return this.#text.slice(part * this.#partChars, (part + 1) * this.#partChars);
  }
}
