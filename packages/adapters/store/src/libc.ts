import { createRequire } from 'node:module';
import { getSystemErrorMessage, getSystemErrorName, promisify } from 'node:util';

interface Koffi {
  load(path: null): { func(declaration: string): CFunction };
  errno(): number;
}

interface CFunction {
  (...values: number[]): number;
  async(a: number, b: number, c: number, done: (error: Error | null, result: number) => void): void;
}

/** `LOCK_EX | LOCK_NB` of flock(2). */
const EXCLUSIVE_WITHOUT_WAITING = 2 | 4;

function koffi(): Koffi {
  return createRequire(import.meta.url)('koffi') as Koffi;
}

/** Takes an exclusive flock(2), which lasts until the descriptor is closed. Returns false if another one exists. */
export function tryLock(descriptor: number): boolean {
  const flock = koffi().load(null).func('int flock(int, int)');
  if (flock(descriptor, EXCLUSIVE_WITHOUT_WAITING) === 0) return true;
  const number = koffi().errno();
  if (getSystemErrorName(-number) === 'EAGAIN') return false;
  throw systemError(number);
}

/** Allocates the blocks of a file without writing them. */
export async function allocate(descriptor: number, bytes: number): Promise<void> {
  const call = koffi().load(null).func('int posix_fallocate(int, int64_t, int64_t)');
  const number = await promisify(call.async)(descriptor, 0, bytes);
  if (number !== 0) throw systemError(number);
}

function systemError(number: number): Error {
  return new Error(`${getSystemErrorName(-number)}: ${getSystemErrorMessage(-number)}`);
}
