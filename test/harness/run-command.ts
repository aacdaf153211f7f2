import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { scaled } from './timing.ts';

/** Runs a program to completion and returns its stdout. @throws Error with its output if it fails */
export function run(command: string, args: readonly string[], timeoutMs = 20_000): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(
      command,
      args,
      { timeout: scaled(timeoutMs), maxBuffer: 16 * 1024 * 1024 },
      (error, stdout, stderr) => {
        if (error) reject(new Error(`${command} ${args.join(' ')}: ${stderr || stdout || error.message}`));
        else resolve(stdout);
      },
    );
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
