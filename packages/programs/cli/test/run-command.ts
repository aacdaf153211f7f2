import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';

const BUILT = join(import.meta.dirname, '../../../cli');
/** A command that runs another one finds it in the build. The others also run without a build. */
const ROOT = existsSync(BUILT) ? BUILT : join(import.meta.dirname, '..');

/** A CLI command class. */
export interface Runnable {
  run(argv: string[], options: { root: string }): Promise<unknown>;
}

export interface Outcome {
  readonly out: string;
  readonly err: string;
  readonly code: number;
}

/** Runs a command against the daemon at `socket`. */
export function runAt(socket: string, command: Runnable, argv: readonly string[]): Promise<Outcome> {
  return runCommand(command, [...argv, '--socket', socket]);
}

/** Runs a command in this process and returns its output and exit code. */
export async function runCommand(command: Runnable, argv: readonly string[]): Promise<Outcome> {
  const out: string[] = [];
  const err: string[] = [];
  process.exitCode = 0;
  const stdout = vi.spyOn(console, 'log').mockImplementation((text) => void out.push(`${text}\n`));
  const stderr = vi.spyOn(console, 'error').mockImplementation((text) => void err.push(`${text}\n`));
  // The Pacemaker-compatible tools write directly to stdout.
  const written = vi.spyOn(process.stdout, 'write').mockImplementation((text) => out.push(String(text)) > 0);
  try {
    await command.run([...argv], { root: ROOT });
  } finally {
    written.mockRestore();
    stdout.mockRestore();
    stderr.mockRestore();
  }
  return { out: out.join(''), err: err.join(''), code: Number(process.exitCode) };
}
