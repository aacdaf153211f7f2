import { readIfPresent, resultFile, type ScriptResult } from '../../shared/processes/run-files.ts';

/** How long the last result of a stopped check counts. A reload or a restart follows within that time. */
const STOPPED_MS = 10_000;
/** How long a check that a reload has added is ignored while it has no result. Its start waits for its first run. */
const FIRST_RESULT_MS = 60_000;

/**
 * Reads the results of the tracked scripts. One change of the configuration starts or stops a check and reloads its
 * trackers in no particular order, on all nodes at once. A fault in between would leave the addresses to no node.
 */
export class ScriptResults {
  readonly #runFolder: string;
  readonly #substitutes = new Map<string, { readonly result: string; readonly untilMs: number }>();

  constructor(runFolder: string) {
    this.#runFolder = runFolder;
  }

  of(name: string, nowMs = performance.now()): string | undefined {
    const result = readIfPresent(resultFile(this.#runFolder, name));
    if (result !== undefined) this.#substitutes.set(name, { result, untilMs: nowMs + STOPPED_MS });
    const known = this.#substitutes.get(name);
    return known !== undefined && nowMs < known.untilMs ? known.result : undefined;
  }

  /** Ignores a newly tracked script until its first result. */
  awaitFirst(name: string, nowMs = performance.now()): void {
    this.#substitutes.set(name, {
      result: 'disabled' satisfies ScriptResult,
      untilMs: nowMs + FIRST_RESULT_MS,
    });
  }
}
