import { fstatSync, type Stats, statSync, write } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import { syncDirectory } from './files/index.ts';
import { StoreDamage } from './record-codec.ts';

const MARK_BYTES = 12;
const MISSING = 'the file that records the last acknowledged batch is missing';

/**
 * A file next to LevelDB that holds the sequence number of the last acknowledged batch. LevelDB treats a corrupt log
 * tail as an unfinished write and silently drops it; the mark reveals whether acknowledged data was dropped. The mark
 * is overwritten in place, without an fsync, after each batch is synced and before the batch is acknowledged. A process
 * crash cannot lose the mark. A power failure can only leave an older number, which never causes an intact store to be
 * rejected.
 */
export class AcknowledgedMark {
  readonly #file: FileHandle;
  readonly #path: string;
  /** The device and inode numbers of the open file. */
  readonly #identity: string;
  /** The sequence number read when the file was opened; 0 for a new store. */
  readonly acknowledged: number;

  private constructor(file: FileHandle, path: string, acknowledged: number) {
    this.#file = file;
    this.#path = path;
    this.#identity = identityOf(fstatSync(file.fd));
    this.acknowledged = acknowledged;
  }

  /** Opens or creates the mark file. @throws StoreDamage if it is corrupt, or missing from an existing store */
  static async open(path: string, storeExists: boolean): Promise<AcknowledgedMark> {
    const existing = await open(path, 'r+').catch(ignoreMissing);
    if (existing) {
      try {
        return new AcknowledgedMark(existing, path, await read(existing));
      } catch (error) {
        await existing.close();
        throw error;
      }
    }
    if (storeExists) throw new StoreDamage(MISSING);
    const file = await open(path, 'wx+', 0o600);
    const mark = new AcknowledgedMark(file, path, 0);
    await mark.write(0);
    await file.sync();
    await syncDirectory(dirname(path));
    return mark;
  }

  /** Reads the mark of an existing store without opening it for writing. @throws StoreDamage */
  static async read(path: string): Promise<number> {
    await using file = await open(path, 'r').catch(ignoreMissing);
    if (!file) throw new StoreDamage(MISSING);
    return await read(file);
  }

  /** Writes the mark. @throws a file system error, or an Error if the file was removed or replaced */
  write(sequence: number): Promise<void> {
    const bytes = Buffer.alloc(MARK_BYTES);
    bytes.writeBigUInt64BE(BigInt(sequence), 0);
    bytes.writeUInt32BE(crc32(bytes.subarray(0, 8)), 8);
    // Use the callback API, which costs a third as much as the promise API, because every cluster write passes here.
    return new Promise((resolve, reject) => {
      write(this.#file.fd, bytes, 0, MARK_BYTES, 0, (error, written) => {
        if (error) reject(error);
        else if (written < MARK_BYTES) reject(new Error(`only ${written} bytes could be written`));
        else if (!this.#isInPlace())
          reject(new Error(`${dirname(this.#path)} was removed or replaced while in use`));
        else resolve();
      });
    });
  }

  /**
   * Returns whether the path still refers to the open file. Files in a deleted directory keep accepting writes and
   * fsyncs but vanish when the process exits, so they are not durable. The stat call is served from cache in
   * microseconds.
   */
  #isInPlace(): boolean {
    const found = statSync(this.#path, { throwIfNoEntry: false });
    return found !== undefined && identityOf(found) === this.#identity;
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

async function read(file: FileHandle): Promise<number> {
  const bytes = Buffer.alloc(MARK_BYTES + 1);
  const { bytesRead } = await file.read(bytes, 0, bytes.length, 0);
  if (bytesRead !== MARK_BYTES || crc32(bytes.subarray(0, 8)) !== bytes.readUInt32BE(8)) {
    throw new StoreDamage('the file that records the last acknowledged batch is corrupt');
  }
  return Number(bytes.readBigUInt64BE(0));
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
  return undefined;
}

function identityOf({ dev, ino }: Stats): string {
  return `${dev}:${ino}`;
}
