import { getSystemErrorMessage, getSystemErrorName, promisify } from 'node:util';
import { cFunction, errno } from '@holdfast/linux';

/** `LOCK_EX | LOCK_NB` of flock(2). */
const EXCLUSIVE_WITHOUT_WAITING = 2 | 4;

/** Takes an exclusive flock(2), which lasts until the descriptor is closed. Returns false if another one exists. */
export function tryLock(descriptor: number): boolean {
  const flock = cFunction('int flock(int, int)');
  if (flock(descriptor, EXCLUSIVE_WITHOUT_WAITING) === 0) return true;
  const number = errno();
  if (getSystemErrorName(-number) === 'EAGAIN') return false;
  throw systemError(number);
}

/** Allocates the blocks of a file without writing them. */
export async function allocate(descriptor: number, bytes: number): Promise<void> {
  const call = cFunction('int posix_fallocate(int, int64_t, int64_t)');
  const number = await promisify<number, number, number, number>(call.async)(descriptor, 0, bytes);
  if (number !== 0) throw systemError(number);
}

function systemError(number: number): Error {
  return new Error(`${getSystemErrorName(-number)}: ${getSystemErrorMessage(-number)}`);
}
