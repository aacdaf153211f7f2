import { constants } from 'node:fs';
import { lstat, open, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Size at which a log is emptied, and of the end of it that is kept. The directory is in memory. */
const LOG_LIMIT_BYTES = 512 * 1024;
const QUIET_MS = 1000;
const BUSY_MS = 100;

/**
 * Keeps the logs in the agents' run directory small. Services append to their files directly, because with a pipe they
 * would block or get SIGPIPE when its reader is gone.
 */
export async function limitLogs(directory: string): Promise<void> {
  let isBusy = false;
  for (const name of await readdir(directory).catch(() => [])) {
    if (name.endsWith('.log') && (await rotate(join(directory, name)).catch(() => false))) isBusy = true;
  }
  setTimeout(() => void limitLogs(directory), isBusy ? BUSY_MS : QUIET_MS).unref();
}

/** Moves the end of a large log to `FILE.1`. Returns whether the log was large. */
async function rotate(path: string): Promise<boolean> {
  const found = await lstat(path);
  // Count blocks, because a writer that does not append leaves a hole. Other users may be able to create links here.
  if (!found.isFile() || found.nlink > 1 || found.blocks * 512 <= LOG_LIMIT_BYTES) return false;
  const file = await open(path, constants.O_RDWR | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const { size } = await file.stat();
    const position = Math.max(0, size - LOG_LIMIT_BYTES);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(LOG_LIMIT_BYTES), { position });
    // Free the space first, because the file system may be full.
    await file.truncate();
    await rm(`${path}.1`, { force: true });
    await writeFile(`${path}.1`, buffer.subarray(0, bytesRead), { flag: 'wx', mode: found.mode & 0o640 });
  } finally {
    await file.close();
  }
  return true;
}
