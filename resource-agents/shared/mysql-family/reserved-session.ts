import { randomUUID } from 'node:crypto';
import { closeSync, constants, openSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { AgentError, SupervisedProcess } from '@holdfast/agent-sdk';
import { findProgram } from './data-directory.ts';
import { type Context, runFile } from './flavor.ts';
import { Sql } from './sql.ts';

const ANSWER_MS = 3000;
/** The longest time for which the servers keep an idle connection. */
const SETUP = 'set session sql_log_off=1, wait_timeout=31536000';
/** An error of the client, such as a lost connection. */
const DISCONNECTED = /^ERROR 2\d{3} /m;

/**
 * A connection that the primary opens in advance, for the time when a waiting commit keeps everyone from logging in.
 * It outlives the action: a client program holds it, and reads its statements from a pipe.
 */
export class ReservedSession {
  readonly #context: Context;
  readonly #client: SupervisedProcess;
  readonly #input: string;
  readonly #output: string;

  constructor(context: Context, name: string) {
    this.#context = context;
    this.#client = new SupervisedProcess({ pidFile: runFile(context, `.${name}.pid`) });
    this.#input = runFile(context, `.${name}.in`);
    this.#output = runFile(context, `.${name}.out`);
  }

  /** Replaces the connection, without waiting for the login. @throws AgentError */
  async open(): Promise<void> {
    const context = this.#context;
    await this.close();
    const { args, env } = new Sql(context).connection;
    const options = [
      ...args,
      '--batch',
      '--skip-column-names',
      '--unbuffered',
      '--skip-reconnect',
      '--force',
    ];
    await context.runChecked('mkfifo', ['-m', '600', this.#input]);
    // The answers show the statements of other sessions.
    writeFileSync(this.#output, '', { mode: 0o600 });
    await this.#client.start({
      command: 'sh',
      // The pipe is also opened for writing, so that it never ends.
      args: [
        '-c',
        'exec "$@" <>"$0"',
        this.#input,
        findProgram(context, context.flavor.client),
        ...options,
        `--init-command=${SETUP}`,
      ],
      env: { PATH: context.environment.PATH, ...env },
      logFile: this.#output,
    });
  }

  /** Opens the connection again if it has ended. One that is merely slow is kept, because a login would be too. */
  async keepOpen(): Promise<void> {
    await this.rows('do 0').catch(() => (this.#hasEnded() ? this.open() : undefined));
  }

  async close(): Promise<void> {
    if (this.#client.find() !== undefined) await this.#client.stop({ signal: 'SIGKILL', graceMs: 0 });
    for (const path of [this.#input, this.#output]) rmSync(path, { force: true });
  }

  /** Runs all statements, whatever errors they have, and returns the columns of each line. @throws AgentError */
  async rows(statements: string, timeoutMs = ANSWER_MS): Promise<string[][]> {
    if (this.#hasEnded()) throw new AgentError('the reserved connection has ended');
    const end = `${randomUUID()}\n`;
    truncateSync(this.#output);
    const pipe = openSync(this.#input, constants.O_RDWR | constants.O_NONBLOCK);
    writeFileSync(pipe, `${statements};\nselect '${end.trim()}';\n`);
    closeSync(pipe);
    const isAnswered = () => this.#read().endsWith(end);
    await this.#context.waitUntil(() => isAnswered() || this.#hasEnded(), timeoutMs);
    if (!isAnswered()) throw new AgentError('the reserved connection does not answer');
    // The client escapes the tabs and line breaks in a value.
    return this.#read()
      .split('\n')
      .slice(0, -2)
      .map((line) => line.split('\t'));
  }

  #read(): string {
    return readFileSync(this.#output, 'utf8');
  }

  #hasEnded(): boolean {
    return this.#client.find() === undefined || DISCONNECTED.test(this.#read());
  }
}
