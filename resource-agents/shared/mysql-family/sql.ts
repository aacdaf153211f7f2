import { AgentError } from '@holdfast/agent-sdk';
import { findProgram } from './data-directory.ts';
import type { Context, Flavor, Row, SqlClient } from './flavor.ts';

import { clientProtection } from './trusted-servers.ts';

const CONNECT_SECONDS = 2;
/** Clears SQL modes such as `NO_BACKSLASH_ESCAPES`, which would change the meaning of statements and passwords. */
const PLAIN_MODE = "set session sql_mode='', group_concat_max_len=1<<30";
/** MySQL's client reads passwords from a login file even with `--no-defaults`. */
const NO_LOGIN_FILE = { MYSQL_TEST_LOGIN_FILE: '/nonexistent' };

/** Milliseconds that a statement waits for a free connection. */
const FREE_CONNECTION_MS = 1500;
/** Matches error 1040 in both forms. The client uses the second if the error arrives in place of the greeting. */
const TOO_MANY_CONNECTIONS = /^ERROR (1040 |\d+ \(\w+\): Received error packet .* 1040 - )/;
/**
 * Matches an unknown host or user, a wrong or expired password, and a locked account. MySQL 8.4 may blame a missing
 * plugin for an unknown user.
 */
const ACCESS_DENIED =
  /^ERROR (\d+ \(\w+\): Received error packet .* )?(1045|1130|1524|1698|1820|1862|3118|3955|4151) /;
/** Errors of the server itself. The numbers from 2000 to 2999 are those of the client. */
const SERVER_ERROR = /^ERROR (\d+ \(\w+\): Received error packet |[13-9]\d{3} )/;
/**
 * A server with these errors is shutting down (1053), or passes on an error of a file, a storage engine or the system,
 * which another node would cure. Their texts depend on `lc_messages`.
 */
const BROKEN = new Set([
  1004, 1005, 1006, 1009, 1010, 1011, 1013, 1014, 1015, 1016, 1017, 1018, 1019, 1021, 1023, 1024, 1025, 1026,
  1030, 1039, 1053, 1126, 1135, 1388, 1467, 1538, 3680,
]);
/** Captures the server's error number, in either form. */
const ERROR_NUMBER = /^ERROR (?:\d+ \(\w+\): Received error packet .*? )?(\d+) /;
/** What MySQL's client prints on standard output instead of error 1862. */
const EXPIRED = 'Please use --connect-expired-password';

/** The server has answered with an error, and is therefore alive. */
export class AnsweredError extends AgentError {}

/** The server has refused the connection, and has run none of the statements. */
export class RefusedError extends AnsweredError {}

/** All connections are in use, including the one that the server reserves for administrators. */
export class TooManyConnectionsError extends RefusedError {}

/** SQL client for one server: the local one through its socket, or a remote one by address. */
export class Sql implements SqlClient {
  readonly #context: Context;
  readonly #address: string | undefined;

  constructor(context: Context, address?: string) {
    this.#context = context;
    this.#address = address;
  }

  get flavor(): Flavor {
    return this.#context.flavor;
  }

  get connection(): { readonly args: readonly string[]; readonly env: Readonly<Record<string, string>> } {
    const { socket, port, admin_user, admin_password, replication_user, replication_password } =
      this.#context.parameters;
    if (this.#address === undefined)
      return {
        args: ['--no-defaults', `-S${socket}`, `-u${admin_user}`],
        env: { MYSQL_PWD: admin_password, ...NO_LOGIN_FILE },
      };
    const remoteArgs = [`-h${this.#address}`, `-P${port}`, '--protocol=tcp', `-u${replication_user}`];
    return {
      args: [
        '--no-defaults',
        ...remoteArgs,
        ...this.flavor.tlsArguments(clientProtection(this.#context, this.#address)),
      ],
      env: { MYSQL_PWD: replication_password, ...NO_LOGIN_FILE },
    };
  }

  async query(statements: string, timeoutMs?: number): Promise<Row> {
    return Object.assign({}, ...(await this.rows(statements, timeoutMs)));
  }

  async rows(statements: string, timeoutMs = 10_000): Promise<Row[]> {
    const endMs = performance.now() + FREE_CONNECTION_MS;
    for (;;) {
      try {
        return await this.#queryOnce(statements, timeoutMs);
      } catch (error) {
        // Retry, because each rejected client briefly occupies the connection reserved for administrators.
        if (!(error instanceof TooManyConnectionsError) || performance.now() > endMs) throw error;
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
  }

  async attempt(statements: string): Promise<void> {
    await this.#run(statements, 10_000, '--force');
  }

  #run(statements: string, timeoutMs: number, ...more: string[]) {
    const { args, env } = this.connection;
    const options = [...args, '-E', '--unbuffered', `--connect-timeout=${CONNECT_SECONDS}`, ...more];
    // Pass statements on stdin: some contain passwords, and any local user can see command-line arguments.
    const input = `${PLAIN_MODE};\n${statements}\n`;
    const client = findProgram(this.#context, this.flavor.client);
    return this.#context.run(client, options, { timeoutMs, env, input });
  }

  async #queryOnce(statements: string, timeoutMs: number): Promise<Row[]> {
    const { code, stdout, stderr } = await this.#run(statements, timeoutMs);
    if (code !== 0 && stdout.startsWith(EXPIRED))
      throw new RefusedError(`the password for ${this.#address ?? 'the local server'} has expired`);
    if (code !== 0) {
      const lastLine = stderr.trim().split('\n').at(-1) || `no response within ${timeoutMs} ms`;
      const message = `query on ${this.#address ?? 'the local server'} failed: ${lastLine}`;
      if (TOO_MANY_CONNECTIONS.test(lastLine)) throw new TooManyConnectionsError(message);
      if (ACCESS_DENIED.test(lastLine)) throw new RefusedError(message);
      throw SERVER_ERROR.test(lastLine) && !BROKEN.has(Number(ERROR_NUMBER.exec(lastLine)?.[1]))
        ? new AnsweredError(message)
        : new AgentError(message);
    }
    const rows = parseRows(stdout);
    // Every SELECT of the agent returns a row.
    if (/^\s*select/.test(statements) && rows.length === 0)
      throw new AgentError(`query on ${this.#address ?? 'the local server'} returned no result`);
    return rows;
  }
}

/** Parses the client's vertical output. */
export function parseRows(output: string): Row[] {
  return output.split(/^\*+ \d+\. row \*+$/m).flatMap((text) => {
    const lines = [...text.matchAll(/^( *(\S.*?)): (.*)$/gm)];
    // The client aligns the names of a row. It does not escape line breaks, and an error may quote a user's statement.
    const width = lines[0]?.[1]?.length;
    const columns = lines.flatMap(([, label = '', name = '', value]) =>
      label.length === width && /^\w+$/.test(name) ? [[name, value]] : [],
    );
    return columns.length === 0 ? [] : Object.fromEntries(columns);
  });
}

export function quoted(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;
}

export function identifier(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}
