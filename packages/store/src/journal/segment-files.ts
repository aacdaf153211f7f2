import { readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';

/** A segment that decompresses to more than this was not written by the journal. */
const MAX_UNPACKED_BYTES = 128 * 1024 * 1024;

/** One file of a journal. */
export interface Segment {
  readonly number: number;
  readonly path: string;
  readonly isPacked: boolean;
  readonly bytes: number;
  /** Modification time in epoch milliseconds. */
  readonly changedMs: number;
}

/** The segment files of a journal: `NAME-NUMBER.log`, compressed to `.log.gz` when full. */
export class SegmentFiles {
  readonly #folder: string;
  readonly #name: string;

  constructor(folder: string, name: string) {
    this.#folder = folder;
    this.#name = name;
  }

  pathOf(number: number): string {
    return join(this.#folder, `${this.#name}-${String(number).padStart(8, '0')}.log`);
  }

  /** Removes temporary files left by a crash during compression. Must not run concurrently with `pack`. */
  async clean(): Promise<void> {
    for (const file of await readdir(this.#folder))
      if (file.startsWith(`${this.#name}-`) && file.endsWith('.tmp'))
        await rm(join(this.#folder, file), { force: true });
  }

  /** Returns the segments, oldest first. */
  async list(): Promise<Segment[]> {
    const segments = new Map<number, Segment>();
    for (const file of (await readdir(this.#folder)).sort()) {
      if (!file.startsWith(`${this.#name}-`)) continue;
      const match = /^-(\d+)\.log(\.gz)?$/.exec(file.slice(this.#name.length));
      if (!match) continue;
      const path = join(this.#folder, file);
      const number = Number(match[1]);
      const known = segments.get(number);
      // If both files exist, the compressed one is complete, because it is renamed into place only when finished.
      if (known) await rm(known.path, { force: true });
      const { size: bytes, mtimeMs: changedMs } = await stat(path);
      segments.set(number, { number, path, isPacked: match[2] !== undefined, bytes, changedMs });
    }
    return [...segments.values()];
  }

  /** Returns a segment's content, or an empty string if it is missing or cannot be decompressed. */
  async read({ number, path, isPacked }: Segment): Promise<string> {
    try {
      if (!isPacked) return await readFile(path, 'utf8');
    } catch {
      // The segment was compressed after it was listed.
    }
    try {
      const packed = await readFile(`${this.pathOf(number)}.gz`);
      return (await promisify(gunzip)(packed, { maxOutputLength: MAX_UNPACKED_BYTES })).toString('utf8');
    } catch {
      return '';
    }
  }

  /** Compresses a full segment. A crash during compression leaves the original intact. */
  async pack(number: number): Promise<void> {
    const path = this.pathOf(number);
    const packed = await promisify(gzip)(await readFile(path));
    await writeFile(`${path}.gz.tmp`, packed, { mode: 0o600 });
    await rename(`${path}.gz.tmp`, `${path}.gz`);
    await rm(path, { force: true });
  }
}
