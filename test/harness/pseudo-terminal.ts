import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { stripVTControlCharacters } from 'node:util';
import { expect, onTestFinished } from 'vitest';

/** A program on a real terminal, which `script` provides. It is closed when the test ends. */
export class PseudoTerminal {
  readonly exited: Promise<number | null>;
  readonly #child: ChildProcessWithoutNullStreams;
  #output = '';

  constructor(command: string, env: Readonly<Record<string, string>>) {
    this.#child = spawn('script', ['-qefc', `stty cols 200 rows 50; exec ${command}`, '/dev/null'], {
      // With NODE_ENV=test, oclif prints warnings for developers.
      env: { ...process.env, TERM: 'xterm', NODE_ENV: '', ...env },
    });
    this.#child.stdout.on('data', (chunk) => {
      this.#output += chunk;
    });
    this.exited = new Promise((resolve) => this.#child.once('close', resolve));
    onTestFinished(() => this.hangUp());
  }

  /** Types keys, and waits until the output since the last call matches. */
  async type(keys: string, expected: RegExp): Promise<void> {
    this.#child.stdin.write(keys);
    const screen = () => stripVTControlCharacters(this.#output).replaceAll('\r', '');
    await expect.poll(screen, { timeout: 30_000, interval: 20 }).toMatch(expected);
    this.#output = '';
  }

  /** Closes the terminal, as a lost ssh connection does. */
  async hangUp(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.exited;
  }
}
