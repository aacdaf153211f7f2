import { type ChildProcessByStdio, spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { AgentError } from '@holdfast/agent-sdk';
import { findProgram } from './data-directory.ts';
import type { Context, Row } from './flavor.ts';
import { parseRows, Sql } from './sql.ts';

const END = 'end_of_answer';
/** A server that is slower than this gets a full monitor. */
const ANSWER_MS = 700;

/** A connection to the local server that serves many queries, one at a time, and keeps them out of the general log. */
export class OpenSession extends Sql {
  readonly #client: ChildProcessByStdio<Writable, Readable, null>;
  #output = '';
  #isClosed = false;
  #onChange: (() => void) | undefined;

  constructor(context: Context) {
    super(context);
    const { args, env } = this.connection;
    const options = [...args, '-E', '--unbuffered', '--skip-reconnect', '--connect-timeout=2'];
    this.#client = spawn(findProgram(context, context.flavor.client), options, {
      env: { PATH: context.environment.PATH, ...env },
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    this.#client.on('error', () => this.close()).on('exit', () => this.close());
    this.#client.stdin.on('error', () => this.close()).write("set session sql_log_off=1, sql_mode='';\n");
    this.#client.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text;
      this.#onChange?.();
    });
  }

  /** @throws AgentError for any error or delay, after which the session is closed */
  override rows(statements: string): Promise<Row[]> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => this.close(), ANSWER_MS);
      this.#output = '';
      this.#onChange = () => {
        const isAnswered = this.#output.endsWith(`${END}: 1\n`);
        if (!isAnswered && !this.#isClosed) return;
        clearTimeout(timer);
        if (isAnswered) resolve(parseRows(this.#output).slice(0, -1));
        else reject(new AgentError('the session has ended'));
      };
      if (this.#isClosed) this.#onChange();
      else this.#client.stdin.write(`${statements.replace(/;$/, '')};\nselect 1 as ${END};\n`);
    });
  }

  /** Lets the client log out, because the server logs a connection that just breaks. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#client.stdin.end();
    setTimeout(() => this.#client.kill('SIGKILL'), ANSWER_MS).unref();
    this.#onChange?.();
  }
}
