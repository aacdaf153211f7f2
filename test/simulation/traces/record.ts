import type { Profiler } from 'node:inspector';

/** What the cores emitted during one seed, table cell or in-memory test. */
export interface UnitTrace {
  readonly name: string;
  readonly file: string;
  readonly digest: string;
  readonly outputs: number;
  readonly hasPassed: boolean;
}

/** For each source file, the ranges of characters that have run. */
export type Reached = Record<string, [start: number, end: number][]>;

/** The behaviour of one tree of files. */
export interface TraceRecord {
  readonly units: readonly UnitTrace[];
  readonly reached: Reached;
}

/** The union of what several runs have reached. */
export class Coverage {
  readonly #files = new Map<string, Uint8Array>();

  /** @param isTraced whether the outputs of the run were hashed; otherwise only the loading of the module counts */
  addCounts(path: string, functions: readonly Profiler.FunctionCoverage[], isTraced: boolean): void {
    const ranges = functions.flatMap((each) => each.ranges);
    // Ranges nest, and the innermost one decides.
    ranges.sort((a, b) => b.endOffset - b.startOffset - (a.endOffset - a.startOffset));
    const hasRun = new Uint8Array(Math.max(0, ...ranges.map(({ endOffset }) => endOffset)));
    for (const { startOffset, endOffset, count } of ranges)
      hasRun.fill(count > 0 && (isTraced || startOffset === 0) ? 1 : 0, startOffset, endOffset);
    this.addRanges({ [path]: rangesOf(hasRun) });
  }

  addRanges(reached: Reached): void {
    for (const [path, ranges] of Object.entries(reached)) {
      const known = this.#files.get(path) ?? new Uint8Array();
      const all = new Uint8Array(Math.max(known.length, ranges.at(-1)?.[1] ?? 0));
      all.set(known);
      for (const [start, end] of ranges) all.fill(1, start, end);
      this.#files.set(path, all);
    }
  }

  toRanges(): Reached {
    return Object.fromEntries([...this.#files].map(([path, hasRun]) => [path, rangesOf(hasRun)]));
  }
}

function rangesOf(hasRun: Uint8Array): Reached[string] {
  const ranges: Reached[string] = [];
  for (let start = hasRun.indexOf(1); start >= 0;) {
    const end = hasRun.indexOf(0, start);
    ranges.push([start, end < 0 ? hasRun.length : end]);
    start = end < 0 ? -1 : hasRun.indexOf(1, end);
  }
  return ranges;
}
