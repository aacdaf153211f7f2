import { spawn } from 'node:child_process';
import { HoldfastError } from '@holdfast/client';

export interface CommandRunnerOptions {
  /** Path of the `holdfast` executable. */
  readonly program: string;
}

/** The outcome and output of a command. */
export interface CommandResult {
  readonly ok: boolean;
  readonly lines: readonly string[];
  /** The lines of standard error: warnings, or the error with its suggested fix. */
  readonly complaints: readonly string[];
}

/** Limits on concurrent commands, in total and per user, so that one user cannot keep others from fencing. */
const MOST_COMMANDS = 8;
const MOST_OF_ONE = 4;
const MOST_CHARS = 64 * 1024;
/** Long enough for fencing, which may try several slow devices in sequence. */
const TIMEOUT_MS = 20 * 60_000;

/**
 * Runs dashboard actions as `holdfast` commands, so that behaviour and messages match the CLI. Each command is a
 * separate process with the dashboard user's permissions.
 */
export class CommandRunner {
  readonly #options: CommandRunnerOptions;
  /** The user token of each running command. */
  readonly #running: (string | undefined)[] = [];

  constructor(options: CommandRunnerOptions) {
    this.#options = options;
  }

  /** @param environment selects the node's socket and the user's token @throws HoldfastError TOO_MANY_REQUESTS */
  run(words: readonly string[], environment: Readonly<Record<string, string>>): Promise<CommandResult> {
    const visitor = environment.HOLDFAST_TOKEN;
    if (this.#running.length >= MOST_COMMANDS)
      throw new HoldfastError('TOO_MANY_REQUESTS', { limit: MOST_COMMANDS });
    if (this.#running.filter((each) => each === visitor).length >= MOST_OF_ONE)
      throw new HoldfastError('TOO_MANY_REQUESTS', { limit: MOST_OF_ONE });
    this.#running.push(visitor);
    return this.#spawn(words, environment).finally(() => {
      this.#running.splice(this.#running.indexOf(visitor), 1);
    });
  }

  #spawn(words: readonly string[], environment: Readonly<Record<string, string>>): Promise<CommandResult> {
    return new Promise((resolve, reject) => {
      const child = spawn(this.#options.program, [...words], {
        stdio: ['ignore', 'pipe', 'pipe'],
        env: { ...process.env, ...environment, NO_COLOR: '1' },
        timeout: TIMEOUT_MS,
        killSignal: 'SIGKILL',
      });
      const texts = { stdout: '', stderr: '' };
      for (const name of ['stdout', 'stderr'] as const)
        child[name].setEncoding('utf8').on('data', (part: string) => {
          if (texts[name].length < MOST_CHARS) texts[name] += part;
        });
      child.once('error', reject);
      child.once('close', (code) =>
        resolve({ ok: code === 0, lines: linesOf(texts.stdout), complaints: linesOf(texts.stderr) }),
      );
    });
  }
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line.trim() !== '');
}
