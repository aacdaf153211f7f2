import { open, readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { RedisSettings } from './redis-settings.ts';

export type Content = 'absent' | 'empty' | 'data';

/** What a Redis server has on disk. */
export interface RedisFiles {
  readonly directory: string;
  readonly snapshot: Content;
  readonly appendOnly: Content;
}

/** A snapshot without keys is much shorter than this. */
const HEAD_BYTES = 4096;
/** The format's name and version, as in `REDIS0010` or `VALKEY080`. */
const MAGIC = /^(REDIS\d{4}|VALKEY\d{3})/;
const MAGIC_BYTES = 9;
const OPCODE = { auxiliary: 0xfa, end: 0xff } as const;
const CHECKSUM_BYTES = 8;

/** @param workingDirectory that of the server, against which it resolves `dir` @throws Error if a file is unreadable */
export async function readRedisFiles(settings: RedisSettings, workingDirectory: string): Promise<RedisFiles> {
  const directory = resolve(workingDirectory, settings.get('dir') ?? '');
  const name = settings.get('appendfilename') ?? 'appendonly.aof';
  // Before Redis 7, the append-only file was a single one.
  const parts = join(directory, settings.get('appenddirname') ?? 'appendonlydir');
  const names = (await readdir(parts).catch(unlessAbsent)) ?? [];
  const paths = names.filter((each) => each.startsWith(`${name}.`) && !each.endsWith('.manifest'));
  const contents = await Promise.all(
    [join(directory, name), ...paths.map((each) => join(parts, each))].map(contentOf),
  );
  return {
    directory,
    snapshot: await contentOf(join(directory, settings.get('dbfilename') ?? 'dump.rdb')),
    appendOnly: (['data', 'empty'] as const).find((each) => contents.includes(each)) ?? 'absent',
  };
}

/** Whatever is not known to be empty counts as data. */
async function contentOf(path: string): Promise<Content> {
  await using file = await open(path).catch(unlessAbsent);
  if (!file) return 'absent';
  const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES));
  return bytesRead === 0 || isEmptySnapshot(buffer.subarray(0, bytesRead)) ? 'empty' : 'data';
}

/** Returns true if an RDB file has only auxiliary fields, each of which is a pair of strings. */
function isEmptySnapshot(bytes: Buffer): boolean {
  if (!MAGIC.test(bytes.toString('latin1', 0, MAGIC_BYTES))) return false;
  let at = MAGIC_BYTES;
  while (bytes[at] === OPCODE.auxiliary) at = afterString(bytes, afterString(bytes, at + 1));
  return bytes[at] === OPCODE.end && bytes.length === at + 1 + CHECKSUM_BYTES;
}

/** Skips a string of less than 64 bytes, an integer of 1, 2 or 4 bytes, or a short compressed string. */
function afterString(bytes: Buffer, at: number): number {
  const first = bytes[at] ?? 0xff;
  if (first < 0x40) return at + 1 + first;
  if (first >= 0xc0 && first <= 0xc2) return at + 1 + 2 ** (first - 0xc0);
  return first === 0xc3 ? at + 3 + (bytes[at + 1] ?? 0) : bytes.length;
}

function unlessAbsent(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
  return undefined;
}
