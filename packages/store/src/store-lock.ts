import { readFileSync } from 'node:fs';
import { readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { makeDurableDirectory } from './durable-directory.ts';

/** Stores locked by this process. Checked first, as a failed second open would release LevelDB's own lock. */
const heldHere = new Set<string>();

interface LockOwner {
  readonly pid: number;
  /** The process start time, which detects PID reuse; undefined if the system does not provide it. */
  readonly startTime: string | undefined;
}

/** A store's lock file. If two processes take over the same stale file, LevelDB's kernel lock decides. */
export class StoreLock {
  readonly #directory: string;

  private constructor(directory: string) {
    this.#directory = directory;
  }

  /** Locks a store. @throws HoldfastError STORE_LOCKED if this or another running process holds it */
  static async acquire(path: string): Promise<StoreLock> {
    await makeDurableDirectory(path);
    const directory = await realpath(path);
    if (heldHere.has(directory)) throw new HoldfastError('STORE_LOCKED', { path });
    heldHere.add(directory);
    try {
      await takeFile(join(directory, 'lock'), path);
    } catch (error) {
      heldHere.delete(directory);
      throw error;
    }
    return new StoreLock(directory);
  }

  async release(): Promise<void> {
    await rm(join(this.#directory, 'lock'), { force: true });
    heldHere.delete(this.#directory);
  }
}

async function takeFile(file: string, path: string): Promise<void> {
  const owner = JSON.stringify({ pid: process.pid, startTime: startTimeOf(process.pid) } satisfies LockOwner);
  for (let attempt = 0; attempt < 3; attempt += 1) {
    try {
      await writeFile(file, owner, { flag: 'wx', mode: 0o600 });
      return;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    if (isAlive(await readOwner(file))) break;
    await rm(file, { force: true });
  }
  throw new HoldfastError('STORE_LOCKED', { path });
}

/** Reads the lock's owner. An unreadable file means that the owner died while writing it. */
async function readOwner(file: string): Promise<LockOwner | undefined> {
  try {
    return JSON.parse(await readFile(file, 'utf8')) as LockOwner;
  } catch {
    return undefined;
  }
}

function isAlive(owner: LockOwner | undefined): boolean {
  if (!owner || !Number.isSafeInteger(owner.pid) || owner.pid <= 0) return false;
  // This process does not hold the lock, so a file with its PID predates a reboot or comes from another container.
  if (owner.pid === process.pid) return false;
  try {
    process.kill(owner.pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
  }
  const startTime = startTimeOf(owner.pid);
  return startTime === undefined || owner.startTime === undefined || startTime === owner.startTime;
}

/** Returns the boot id and the process start time in clock ticks (proc(5), field 22 of stat). */
function startTimeOf(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    return `${boot} ${stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]}`;
  } catch {
    return undefined;
  }
}
