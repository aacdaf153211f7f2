import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { replaceFile } from '../files/index.ts';

/** A segment that decompresses to more than this was not written by the journal. */
const MAX_UNPACKED_BYTES = 128 * 1024 * 1024;

export interface Segment {
  readonly number: number;
  readonly path: string;
  readonly isCompressed: boolean;
  readonly bytes: number;
  /** Modification time in epoch milliseconds. */
  readonly changedMs: number;
}

/** The segment files of a journal: `NAME-NUMBER.log`, compressed to `.log.gz` when full. */
export class SegmentFiles {
  readonly #directory: string;
  readonly #name: string;

  constructor(directory: string, name: string) {
    this.#directory = directory;
    this.#name = name;
  }

  pathOf(number: number): string {
    return join(this.#directory, `${this.#name}-${String(number).padStart(8, '0')}.log`);
  }

  /** Removes temporary files left by a crash during compression. Must not run concurrently with `compress`. */
  async clean(): Promise<void> {
    for (const file of await readdir(this.#directory))
      if (file.startsWith(`${this.#name}-`) && file.endsWith('.tmp'))
        await rm(join(this.#directory, file), { force: true });
  }

  /** Returns the segments, oldest first. */
  async list(): Promise<Segment[]> {
    const segments = new Map<number, Segment>();
    for (const file of (await readdir(this.#directory)).sort()) {
      if (!file.startsWith(`${this.#name}-`)) continue;
      const match = /^-(\d+)\.log(\.gz)?$/.exec(file.slice(this.#name.length));
      if (!match) continue;
      const path = join(this.#directory, file);
      const number = Number(match[1]);
      const known = segments.get(number);
      // If both files exist, the compressed one is complete, because it is renamed into place only when finished.
      if (known) await rm(known.path, { force: true });
      const { size: bytes, mtimeMs: changedMs } = await stat(path);
      segments.set(number, { number, path, isCompressed: match[2] !== undefined, bytes, changedMs });
    }
    return [...segments.values()];
  }

  /** Returns a segment's content, or an empty string if it is missing or cannot be decompressed. */
  async read({ number, path, isCompressed }: Segment): Promise<string> {
    try {
      if (!isCompressed) return await readFile(path, 'utf8');
    } catch {
      // The segment may have been compressed after it was listed, so try the compressed file.
    }
    try {
      const packed = await readFile(`${this.pathOf(number)}.gz`);
      return (await promisify(gunzip)(packed, { maxOutputLength: MAX_UNPACKED_BYTES })).toString('utf8');
    } catch {
      return '';
    }
  }

  /** Compresses a full segment. A crash during compression leaves the original intact. */
  async compress(number: number): Promise<void> {
    const path = this.pathOf(number);
    const packed = await promisify(gzip)(await readFile(path));
    await replaceFile(`${path}.gz`, packed, { mode: 0o600, temporary: `${path}.gz.tmp` });
    await rm(path, { force: true });
  }
}
