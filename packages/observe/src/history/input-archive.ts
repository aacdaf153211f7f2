import { mkdir, readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from '@holdfast/files';
import type { SerialQueue } from '@holdfast/store';

/** Stores each transition's input as a file so that any decision can be replayed. Evicts the oldest. */
export class InputArchive {
  readonly #directory: string;
  readonly #totalBytes: number;
  readonly #onProblem: (problem: string) => void;
  readonly #lane: SerialQueue;

  constructor(options: {
    readonly folder: string;
    readonly totalBytes: number;
    readonly lane: SerialQueue;
    readonly onProblem: (problem: string) => void;
  }) {
    this.#directory = options.folder;
    this.#totalBytes = options.totalBytes;
    this.#lane = options.lane;
    this.#onProblem = options.onProblem;
  }

  /** Writes the input in the background. A failure is reported and loses only this input. */
  store(transition: string, packed: Uint8Array): void {
    if (!isTransitionId(transition)) return;
    this.#lane
      .run(() => this.#write(this.#pathOf(transition), packed))
      .catch((error) => this.#onProblem(error instanceof Error ? error.message : String(error)));
  }

  /** Returns the compressed input, or undefined if this node does not have it. */
  async read(transition: string): Promise<Uint8Array | undefined> {
    if (!isTransitionId(transition)) return undefined;
    return this.#lane.run(() => readFile(this.#pathOf(transition))).catch(() => undefined);
  }

  #pathOf(transition: string): string {
    return join(this.#directory, `${transition}.json.gz`);
  }

  async #write(path: string, packed: Uint8Array): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    // Inputs are written during a failover, when a sync would compete with those of the replicated log.
    await replaceFile(path, packed, { mode: 0o600, flush: 'none' });
    const files = await Promise.all(
      (await readdir(this.#directory)).map(async (name) => {
        const { size, mtimeMs } = await stat(join(this.#directory, name));
        return { name, size, mtimeMs };
      }),
    );
    let bytes = files.reduce((sum, { size }) => sum + size, 0);
    for (const { name, size } of files.sort((one, other) => one.mtimeMs - other.mtimeMs)) {
      if (bytes <= this.#totalBytes) return;
      await rm(join(this.#directory, name), { force: true });
      bytes -= size;
    }
  }
}

/** Whether the string has the form `TERM.NUMBER`, which makes it safe as a file name. */
function isTransitionId(text: string): boolean {
  return /^\d{1,15}\.\d{1,15}$/.test(text);
}
