import { HoldfastError, LIMITS } from '@holdfast/model';

/** Maximum characters of a staged change. Exceeds the configuration limit to allow for revisions and positions. */
export const MAX_STAGED_CHARS = LIMITS.configurationBytes + 8 * 1024 * 1024;
/** Maximum total characters of all staged changes: two of the largest. */
export const MAX_STAGED_TOGETHER_CHARS = 2 * MAX_STAGED_CHARS;
/** Maximum number of concurrent staged changes. */
export const MAX_STAGED = 16;

interface StagedChange {
  /** The parts in order, each a JSON list of operations. */
  readonly parts: string[];
  chars: number;
}

/**
 * Configuration changes that are too large for one log entry. Each part is its own entry, and is kept here until a
 * final entry applies the whole change at its position in the log. No frame, disk write or unit of work is therefore as
 * large as the change. This is replicated state with fixed limits, so a part refused here is refused on every node.
 */
export class StagedChanges {
  readonly #changes = new Map<string, StagedChange>();
  #chars = 0;

  get size(): number {
    return this.#changes.size;
  }

  count(id: string): number {
    return this.#changes.get(id)?.parts.length ?? 0;
  }

  /** Returns true if the JSON of a change contains the text, without parsing it. */
  includes(id: string, text: string): boolean {
    return this.#changes.get(id)?.parts.some((part) => part.includes(text)) ?? false;
  }

  /** Yields each staged change with its number of parts. */
  *progress(): Generator<readonly [id: string, parts: number]> {
    for (const [id, { parts }] of this.#changes) yield [id, parts.length];
  }

  /**
   * Adds the next part. A duplicate is not an error, because its sender may have missed the response.
   *
   * @returns the number of parts received, or the error, in which case the whole change is discarded
   */
  add(id: string, part: number, text: string): number | HoldfastError {
    const known = this.#changes.get(id);
    const next = this.count(id);
    if (part < next) return next;
    const refused = this.#refusal(id, part, text, known);
    if (refused) {
      this.drop(id);
      return refused;
    }
    const change = known ?? { parts: [], chars: 0 };
    change.parts.push(text);
    change.chars += text.length;
    this.#chars += text.length;
    this.#changes.set(id, change);
    return change.parts.length;
  }

  /** Returns the JSON of each part of a change. @throws HoldfastError STAGED_INCOMPLETE unless it has `parts` parts */
  partsOf(id: string, parts: number): readonly string[] {
    const known = this.#changes.get(id);
    if (known?.parts.length !== parts) throw incomplete(id, this.count(id), parts);
    return known.parts;
  }

  /** Parses a change, one part per slice. @throws HoldfastError STAGED_INCOMPLETE unless it has `parts` parts */
  *read(id: string, parts: number): Generator<void, { readonly operations: readonly unknown[] }> {
    const operations: unknown[] = [];
    for (const text of this.partsOf(id, parts)) {
      for (const operation of JSON.parse(text) as readonly unknown[]) operations.push(operation);
      yield;
    }
    return { operations };
  }

  drop(id: string): void {
    this.#chars -= this.#changes.get(id)?.chars ?? 0;
    this.#changes.delete(id);
  }

  /** Serializes all staged changes as JSON. */
  text(): string {
    const changes = [...this.#changes].map(([id, { parts }]) => `[${JSON.stringify(id)},[${parts.join()}]]`);
    return `[${changes.join()}]`;
  }

  /** Replaces all staged changes with the parsed output of `text`, or with none if undefined. */
  restore(json: unknown): void {
    this.#changes.clear();
    this.#chars = 0;
    for (const [id, parts] of (json ?? []) as readonly (readonly [string, readonly unknown[]])[]) {
      for (const [at, part] of parts.entries()) this.add(id, at, JSON.stringify(part));
    }
  }

  #refusal(
    id: string,
    part: number,
    text: string,
    known: StagedChange | undefined,
  ): HoldfastError | undefined {
    if (part > this.count(id)) return incomplete(id, this.count(id), part);
    const chars = (known?.chars ?? 0) + text.length;
    if (chars > MAX_STAGED_CHARS)
      return new HoldfastError('CONFIG_TOO_LARGE', { size: chars, limit: MAX_STAGED_CHARS });
    if (this.#chars + text.length > MAX_STAGED_TOGETHER_CHARS || (!known && this.#changes.size >= MAX_STAGED))
      return new HoldfastError('STAGE_FULL', { count: this.#changes.size, chars: this.#chars });
    return undefined;
  }
}

function incomplete(id: string, present: number, wanted: number): HoldfastError {
  return new HoldfastError('STAGED_INCOMPLETE', { id, present, wanted });
}
