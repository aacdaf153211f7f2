import { spawn } from 'node:child_process';

/** Default timeout for acquiring the lock, in milliseconds. */
const LOCK_TIMEOUT_MS = 8000;

/**
 * Runs a task under an exclusive flock on a file. The lock is released even if this process is killed. Returns false,
 * without running the task, if the lock is not acquired in time.
 */
export async function withFileLock(
  file: string,
  task: () => Promise<void>,
  timeoutMs = LOCK_TIMEOUT_MS,
): Promise<boolean> {
  // The child process holds the lock until its stdin closes.
  const holder = spawn('flock', [file, 'sh', '-c', 'echo; exec cat'], { stdio: ['pipe', 'pipe', 'ignore'] });
  holder.stdin.on('error', () => undefined);
  const timer = setTimeout(() => holder.kill(), timeoutMs);
  const isLocked = await new Promise<boolean>((resolve, reject) => {
    holder.stdout.once('data', () => resolve(true));
    holder.once('close', () => resolve(false));
    holder.once('error', reject);
  });
  clearTimeout(timer);
  try {
    if (isLocked) await task();
  } finally {
    holder.stdin.end();
  }
  return isLocked;
}
