import { type ChildProcess, execFile, spawn } from 'node:child_process';

/** Runs a program to completion and returns its stdout. @throws Error with its output if it fails */
export function run(command: string, args: readonly string[], timeoutMs = 20_000): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(command, args, { timeout: timeoutMs, maxBuffer: 16 * 1024 * 1024 }, (error, stdout, stderr) => {
      if (error) reject(new Error(`${command} ${args.join(' ')}: ${stderr || stdout || error.message}`));
      else resolve(stdout);
    });
  });
}

/** Starts a program and calls `onLine` for each line of its output. */
export function follow(
  command: string,
  args: readonly string[],
  onLine: (line: string) => void,
): ChildProcess {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let rest = '';
  child.stdout.on('data', (data) => {
    const lines = (rest + data).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  });
  child.on('error', () => undefined);
  return child;
}

/** Starts a program with pipes to its stdin and stdout. */
export function spawnInteractive(command: string, args: readonly string[]): ChildProcess {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'ignore'] });
  child.stdin.on('error', () => undefined);
  child.on('error', () => undefined);
  return child;
}

/** The minimum and maximum polling interval. Milliseconds. */
const POLL_INTERVAL_MS = { least: 50, most: 300 };

export function pause(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}

/**
 * Polls `check` until it returns a value other than undefined or false. A slow check is polled less often, to leave CPU
 * time for the work that is awaited.
 * @throws Error on timeout, with `what` and the last error
 */
export async function until<T>(
  what: string,
  timeoutMs: number,
  check: () => Promise<T | undefined | false> | T | undefined | false,
): Promise<T> {
  const deadlineMs = performance.now() + timeoutMs;
  let problem = 'it has not happened';
  while (performance.now() < deadlineMs) {
    const checkedMs = performance.now();
    try {
      const answer = await check();
      if (answer !== undefined && answer !== false) return answer;
    } catch (error) {
      problem = error instanceof Error ? error.message : String(error);
    }
    await pause(
      Math.min(POLL_INTERVAL_MS.most, Math.max(POLL_INTERVAL_MS.least, performance.now() - checkedMs)),
    );
  }
  throw new Error(`${what}: not within ${timeoutMs} ms: ${problem}`);
}
