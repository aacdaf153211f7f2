import { constants, type FileHandle, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import type { LevelOperation } from './batch-encoder.ts';
import { syncDirectory } from './files/index.ts';
import { allocate } from './libc.ts';
import { HEAD_KEY, parseKey } from './record-codec.ts';
import { decodeHead, type StoreHead } from './store-head.ts';

/** The length of a frame's body, and a checksum that continues the checksum of the previous frame. */
const HEADER_BYTES = 8;

/** LevelDB keys with their new values. Null deletes the key. */
type Change = readonly [key: string, value: string | null];

/** The frames in one half of the file. */
interface Frames {
  readonly half: 0 | 1;
  readonly bytes: number;
  readonly checksum: number;
  /** Their combined effect. It omits deleted log entries, because the head record implies those. */
  readonly changes: Map<string, string | null>;
}

/**
 * A preallocated file that takes the writes that LevelDB refuses. It is written in place, so a program that fills the
 * disk cannot take its space. Frames are appended to one half of the file. When that half is full, their combined
 * effect becomes the first frame of the other half, so the reserve lasts for as long as that effect fits.
 */
export class Reserve {
  readonly #path: string;
  #file: FileHandle | undefined;
  #halfBytes = 0;
  /** False if the file is missing, or has holes, as a copy or a restored backup may. */
  isAllocated = false;
  #frames: Frames = { half: 1, bytes: 0, checksum: 0, changes: new Map() };

  private constructor(path: string) {
    this.#path = path;
  }

  /** Opens the file, if it exists, and reads the half with the newer frames. */
  static async open(path: string, flags: 'r' | 'r+' = 'r+'): Promise<Reserve> {
    const reserve = new Reserve(path);
    const file = await open(path, flags).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
    if (!file) return reserve;
    reserve.#file = file;
    try {
      const { size, blocks } = await file.stat();
      reserve.#halfBytes = Math.floor(size / 2);
      reserve.isAllocated = size > 0 && blocks * 512 >= size;
      const [first, second] = [await reserve.#read(file, 0), await reserve.#read(file, 1)];
      const sequenceOf = ({ changes }: Frames) => headOf(changes)?.sequence ?? 0;
      reserve.#frames = sequenceOf(first) > sequenceOf(second) ? first : second;
      return reserve;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  get exists(): boolean {
    return this.#halfBytes > 0;
  }

  /** The head record of the newest write that LevelDB may lack. */
  get head(): StoreHead | undefined {
    return headOf(this.#frames.changes);
  }

  /** The writes that LevelDB may lack, except for the deletion of log entries. */
  get operations(): LevelOperation[] {
    return [...this.#frames.changes].map(([key, value]) =>
      value === null ? { type: 'del', key } : { type: 'put', key, value },
    );
  }

  /** Allocates the file's space. An existing file keeps its size, on which the position of its frames depends. */
  async allocate(bytes: number): Promise<void> {
    this.#file ??= await open(this.#path, constants.O_RDWR | constants.O_CREAT, 0o600);
    const halfBytes = this.#halfBytes || Math.floor(bytes / 2);
    await this.#file.truncate(2 * halfBytes);
    await this.#file.sync();
    await syncDirectory(dirname(this.#path));
    this.#halfBytes = halfBytes;
    await allocate(this.#file.fd, 2 * halfBytes);
    this.isAllocated = true;
  }

  /** Resolves when the operations are on disk. After a failure, the next write must begin with the same ones. */
  async write(operations: readonly LevelOperation[]): Promise<void> {
    const added = operations.map((each): Change => [each.key, each.type === 'put' ? each.value : null]);
    let frames = this.#frames;
    let body = Buffer.from(JSON.stringify(added));
    if (frames.changes.size === 0 || frames.bytes + HEADER_BYTES + body.length > this.#halfBytes) {
      const changes = merge(new Map(frames.changes), added);
      frames = { half: frames.half === 0 ? 1 : 0, bytes: 0, checksum: 0, changes };
      body = Buffer.from(JSON.stringify([...changes]));
    }
    if (HEADER_BYTES + body.length > this.#halfBytes)
      throw new Error(this.exists ? 'the reserve is used up' : 'there was no room for a reserve');
    const checksum = crc32(body, frames.checksum);
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt32BE(body.length, 0);
    header.writeUInt32BE(checksum, 4);
    await this.#put(Buffer.concat([header, body]), frames.half * this.#halfBytes + frames.bytes);
    const bytes = frames.bytes + HEADER_BYTES + body.length;
    this.#frames = { half: frames.half, bytes, checksum, changes: merge(frames.changes, added) };
  }

  /**
   * Writes the current frames again. After a failed sync they may exist only in the kernel's cache, which would not
   * write them a second time (rule 3).
   */
  async rewrite(): Promise<void> {
    const { half, bytes } = this.#frames;
    const content = Buffer.alloc(Math.max(bytes, HEADER_BYTES));
    await this.#file!.read(content, 0, content.length, half * this.#halfBytes);
    await this.#put(content, half * this.#halfBytes);
  }

  /** Records that LevelDB has every write. The frames stay in the file, where their batch numbers show them as old. */
  clear(): void {
    this.#frames = { half: this.#frames.half, bytes: 0, checksum: 0, changes: new Map() };
  }

  async close(): Promise<void> {
    await this.#file?.close();
  }

  async #put(content: Buffer, position: number): Promise<void> {
    const { bytesWritten } = await this.#file!.write(content, 0, content.length, position);
    if (bytesWritten < content.length) throw new Error(`only ${bytesWritten} bytes could be written`);
    await this.#file!.datasync();
  }

  /** Reads frames up to the first invalid one. The acknowledged mark shows whether that one mattered. */
  async #read(file: FileHandle, half: 0 | 1): Promise<Frames> {
    const start = half * this.#halfBytes;
    const frames = { half, bytes: 0, checksum: 0, changes: new Map<string, string | null>() };
    const { buffer: first } = await file.read(Buffer.alloc(HEADER_BYTES), 0, HEADER_BYTES, start);
    if (first.readUInt32BE(0) === 0) return frames;
    const { buffer } = await file.read(Buffer.alloc(this.#halfBytes), 0, this.#halfBytes, start);
    while (frames.bytes + HEADER_BYTES < buffer.length) {
      const from = frames.bytes + HEADER_BYTES;
      const body = buffer.subarray(from, from + buffer.readUInt32BE(frames.bytes));
      const checksum = crc32(body, frames.checksum);
      if (body.length === 0 || checksum !== buffer.readUInt32BE(frames.bytes + 4)) break;
      merge(frames.changes, JSON.parse(body.toString()) as Change[]);
      frames.bytes = from + body.length;
      frames.checksum = checksum;
    }
    return frames;
  }
}

function merge(changes: Frames['changes'], added: readonly Change[]): Frames['changes'] {
  for (const [key, value] of added) {
    if (value === null && parseKey(key).kind === 'entry') changes.delete(key);
    else changes.set(key, value);
  }
  return changes;
}

function headOf(changes: Frames['changes']): StoreHead | undefined {
  const value = changes.get(HEAD_KEY);
  return value ? decodeHead(value) : undefined;
}
