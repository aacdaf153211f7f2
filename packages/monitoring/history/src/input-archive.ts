import type { Stats } from 'node:fs';
import { mkdir, readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { SerialQueue } from '@holdfast/store';
import { replaceFile } from '@holdfast/store/files';

/** The usual size of a block. Some file systems report a file's blocks only once they have written it. */
const BLOCK_BYTES = 4096;

/**
 * Stores each transition's input as a file so that any decision can be replayed. Evicts the oldest. The directory is
 * read only at startup, because it has thousands of files, and inputs are written during a failover.
 */
export class InputArchive {
  readonly #directory: string;
  readonly #totalBytes: number;
  readonly #onProblem: (problem: string) => void;
  readonly #lane: SerialQueue;
  /** The disk space of each file by path, oldest first. */
  readonly #files = new Map<string, number>();
  #bytes = 0;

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
    this.#inBackground(() => this.#open());
  }

  /** Writes the input in the background. A failure is reported and loses only this input. */
  store(transition: string, packed: Uint8Array): void {
    if (isTransitionId(transition)) this.#inBackground(() => this.#write(this.#pathOf(transition), packed));
  }

  /** Returns the compressed input, or undefined if this node does not have it. */
  async read(transition: string): Promise<Uint8Array | undefined> {
    if (!isTransitionId(transition)) return undefined;
    return this.#lane.run(() => readFile(this.#pathOf(transition))).catch(() => undefined);
  }

  /** Deletes all inputs in the background. */
  clear(): void {
    this.#inBackground(() => this.#evict(0));
  }

  #pathOf(transition: string): string {
    return join(this.#directory, `${transition}.json.gz`);
  }

  #inBackground(work: () => Promise<void>): void {
    this.#lane
      .run(work)
      .catch((error) => this.#onProblem(error instanceof Error ? error.message : String(error)));
  }

  async #open(): Promise<void> {
    const found: { path: string; bytes: number; changedMs: number }[] = [];
    for (const name of await readdir(this.#directory).catch(() => [])) {
      const path = join(this.#directory, name);
      const stats = await stat(path).catch(() => undefined);
      if (stats?.isFile()) found.push({ path, bytes: spaceOf(stats), changedMs: stats.mtimeMs });
    }
    for (const { path, bytes } of found.sort((one, other) => one.changedMs - other.changedMs))
      this.#add(path, bytes);
    await this.#evict();
  }

  async #write(path: string, packed: Uint8Array): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    // Inputs are written during a failover, when a sync would compete with those of the replicated log.
    await replaceFile(path, packed, { mode: 0o600, flush: 'none' });
    this.#add(path, spaceOf(await stat(path)));
    await this.#evict();
  }

  #add(path: string, bytes: number): void {
    this.#bytes += bytes - (this.#files.get(path) ?? 0);
    this.#files.set(path, bytes);
  }

  async #evict(limitBytes = this.#totalBytes): Promise<void> {
    for (const [path, bytes] of this.#files) {
      if (this.#bytes <= limitBytes) return;
      await rm(path, { force: true });
      this.#files.delete(path);
      this.#bytes -= bytes;
    }
  }
}

function spaceOf({ size, blocks }: Stats): number {
  return Math.max(blocks * 512, Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES);
}

/** Whether the string has the form `TERM.NUMBER`, which makes it safe as a file name. */
function isTransitionId(text: string): boolean {
  return /^\d{1,15}\.\d{1,15}$/.test(text);
}
