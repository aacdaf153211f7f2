import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { HoldfastError } from '@holdfast/client';
import type { ActionResult } from '../view/action-result.ts';

export interface CommandRunnerOptions {
  /** Path of the `holdfast` executable. */
  readonly program: string;
}

export interface RunOptions {
  /** Called with each line of standard output as soon as it is complete. */
  readonly onLine?: (line: string) => void;
  /** @default 20 minutes */
  readonly timeoutMs?: number;
}

/** Limits on concurrent commands, in total and per user, so that one user cannot keep others from fencing. */
const MAX_COMMANDS = 8;
const MAX_COMMANDS_PER_USER = 4;
const MAX_CHARS = 64 * 1024;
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

  get isBusy(): boolean {
    return this.#running.length > 0;
  }

  /** @param environment selects the node's socket and the user's token @throws HoldfastError TOO_MANY_REQUESTS */
  run(
    args: readonly string[],
    environment: Readonly<Record<string, string>>,
    options: RunOptions = {},
  ): Promise<ActionResult> {
    const userToken = environment.HOLDFAST_TOKEN;
    if (this.#running.length >= MAX_COMMANDS)
      throw new HoldfastError('TOO_MANY_REQUESTS', { limit: MAX_COMMANDS });
    if (this.#running.filter((each) => each === userToken).length >= MAX_COMMANDS_PER_USER)
      throw new HoldfastError('TOO_MANY_REQUESTS', { limit: MAX_COMMANDS_PER_USER });
    this.#running.push(userToken);
    return this.#spawn(args, environment, options).finally(() => {
      this.#running.splice(this.#running.indexOf(userToken), 1);
    });
  }

  #spawn(
    args: readonly string[],
    environment: Readonly<Record<string, string>>,
    { onLine, timeoutMs = TIMEOUT_MS }: RunOptions,
  ): Promise<ActionResult> {
    return new Promise((resolve, reject) => {
      const child = spawn(this.#options.program, [...args], {
        stdio: ['ignore', 'pipe', 'pipe'],
        env: { ...process.env, ...environment, NO_COLOR: '1' },
        timeout: timeoutMs,
        killSignal: 'SIGKILL',
      });
      const texts = { stdout: '', stderr: '' };
      for (const name of ['stdout', 'stderr'] as const)
        child[name].setEncoding('utf8').on('data', (part: string) => {
          if (texts[name].length < MAX_CHARS) texts[name] += part;
        });
      child.once('error', reject);
      if (onLine) createInterface({ input: child.stdout }).on('line', onLine);
      child.once('close', (code, signal) => {
        const killed = signal ? [`the command was ended by ${signal}, and its outcome is unknown`] : [];
        const complaints = [...linesOf(texts.stderr), ...killed];
        resolve({ ok: code === 0, lines: linesOf(texts.stdout), complaints });
      });
    });
  }
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line.trim() !== '');
}
