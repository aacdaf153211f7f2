import { exitFor } from '../command/interruption.ts';
import { ShellFiles } from './shell-files.ts';
import type { ShellSession } from './shell-session.ts';
import { ShellTerminal } from './shell-terminal.ts';

const CONTINUED = /\\\s*$/;

export interface InteractiveOptions {
  /** Executes a line, and sets the exit code if it fails. Returns false if the shell should exit. */
  readonly execute: (line: string) => Promise<boolean>;
  readonly warn: (line: string) => void;
}

/** Runs a session on the terminal until the user quits or the terminal is closed. */
export async function runInteractively(
  session: ShellSession,
  { execute, warn }: InteractiveOptions,
): Promise<void> {
  const files = new ShellFiles(warn);
  const terminal = new ShellTerminal(files.loadHistory(), (line) => session.suggest(line));
  for (const file of files.abandoned()) {
    warn(`note: an earlier shell ended with uncommitted changes, which are saved in ${file}`);
    warn('  To resume, run "load replace FILE" and "diff" at the configure level. Then delete the file.');
  }
  for (let continues = true; continues && process.stdin.readable;) {
    const lines = await readCommand(terminal, session.prompt);
    process.exitCode = 0;
    for (const line of lines ?? ['quit']) continues = await despiteInterrupt(() => execute(line), warn);
    files.savePending(session.pendingConfiguration);
    const typed = lines?.map((line) => line.replace(CONTINUED, '').trim()).join(' ');
    // A line that has failed may have a secret in any place.
    if (typed && !process.exitCode && !(await session.mayHoldSecret(typed).catch(() => true)))
      files.addToHistory(typed);
  }
}

/** Reads a line with its continuations. Returns none after Ctrl-C, and undefined at the end of the input. */
async function readCommand(terminal: ShellTerminal, prompt: string): Promise<string[] | undefined> {
  for (const lines: string[] = []; ;) {
    const typed = await terminal.read(lines.length === 0 ? prompt : '   > ');
    if (typed === 'end') return undefined;
    if (typed === 'interrupt') return [];
    lines.push(typed.line);
    if (!CONTINUED.test(typed.line)) return lines;
  }
}

/** Runs a command that only a second Ctrl-C ends. It shares the shell's process, so it cannot be ended alone. */
async function despiteInterrupt<T>(command: () => Promise<T>, warn: (line: string) => void): Promise<T> {
  let isWarned = false;
  const onInterrupt = (): void => {
    // Some commands handle the signal themselves, such as `status --watch`.
    if (process.listenerCount('SIGINT') > 1) return;
    if (isWarned) exitFor('SIGINT');
    isWarned = true;
    warn(
      '\nthe command is still running; Ctrl-C again leaves the shell, and keeps pending changes for the next one',
    );
  };
  process.on('SIGINT', onInterrupt);
  try {
    return await command();
  } finally {
    process.off('SIGINT', onInterrupt);
  }
}
