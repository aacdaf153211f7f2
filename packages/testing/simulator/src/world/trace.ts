/** The trace of one run: a bounded list of lines with virtual times, printed when a checker fails. */
export class Trace {
  readonly #kept: string[] = [];
  readonly #maxLines: number;
  readonly #marks = new Map<string, number>();
  #newestName = '';
  #newestMark = 0;
  /** Hash of the whole trace, which is equal for two runs of the same seed. */
  digest = 0;

  constructor(maxLines: number) {
    this.#maxLines = maxLines;
  }

  /** Adds an event to the digest without a trace line. Its time and `mark` suffice to tell runs apart. */
  mix(nowMs: number, mark: number): void {
    this.digest = (Math.imul(Math.imul(this.digest, 31) + Math.floor(nowMs * 1000), 31) + mark) >>> 0;
  }

  add(nowMs: number, text: string): void {
    const line = `${nowMs.toFixed(1).padStart(10)} ${text}`;
    for (let i = 0; i < line.length; i++)
      this.digest = (Math.imul(this.digest, 31) + line.charCodeAt(i)) >>> 0;
    if (this.#maxLines === 0) return;
    this.#kept.push(line);
    if (this.#kept.length > 2 * this.#maxLines) this.#kept.splice(0, this.#kept.length - this.#maxLines);
  }

  lines(): readonly string[] {
    return this.#kept.slice(-this.#maxLines);
  }

  /** Returns the hash of a name. Cached, because there are few names and every event uses them. */
  markOf(name: string): number {
    if (name === this.#newestName) return this.#newestMark;
    let mark = this.#marks.get(name);
    if (mark === undefined) {
      mark = 0;
      for (let at = 0; at < name.length; at++) mark = (Math.imul(mark, 31) + name.charCodeAt(at)) | 0;
      this.#marks.set(name, mark);
    }
    this.#newestName = name;
    this.#newestMark = mark;
    return mark;
  }
}
