import { spawn } from 'node:child_process';

const LOCK_TIMEOUT_MS = 8000;

/** Runs a task under a flock, which even a kill releases. Returns false, without running it, on timeout. */
export async function withFileLock(
  file: string,
  task: () => Promise<void>,
  timeoutMs = LOCK_TIMEOUT_MS,
): Promise<boolean> {
  // The child process holds the lock until its stdin closes.
  const holder = spawn('flock', [file, 'sh', '-c', 'echo; exec cat'], { stdio: ['pipe', 'pipe', 'ignore'] });
  holder.stdin.on('error', () => undefined);
  const released = new Promise((resolve) => holder.once('close', resolve));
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
    // A resident process would exit if its action left a program running.
    await released;
  }
  return isLocked;
}
