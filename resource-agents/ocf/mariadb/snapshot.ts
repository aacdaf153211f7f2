import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { AgentError } from '@holdfast/agent-sdk';
import { findProgram } from '../../shared/mysql-family/data-directory.ts';
import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { exitOf } from './child-exit.ts';
import type { DumpedTable } from './dump-tables.ts';
import type { Context } from './parameters.ts';

/** The server's maximum packet size in bytes. A dump writes strings in hex, doubling a row's size. */
export const MAX_PACKET_BYTES = 2 ** 30;
/** An INSERT ends with the row that makes it longer than this. */
const INSERT_BYTES = 2 ** 20;
/** The server converts no string, and none of its limits for applications cuts a result short. */
const BEGIN = `set names utf8mb4;
set session character_set_results = binary, sql_mode = '', time_zone = '+00:00', max_statement_time = 0,
  sql_select_limit = 18446744073709551615, sql_big_selects = 1, net_write_timeout = 86400, wait_timeout = 86400,
  idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0, system_versioning_asof = default;
set session transaction isolation level repeatable read;
start transaction with consistent snapshot; savepoint unlocked;
show status like 'binlog_snapshot_%'`;

export interface LogPosition {
  readonly file: string;
  readonly offset: bigint;
}

/** A session that reads the InnoDB tables of a server as they were at one position of its binary log. */
export class Snapshot {
  readonly #client: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  readonly #exit: Promise<void>;

  constructor(context: Context, { connection: { args, env } }: SqlClient) {
    const options = ['-BN', '--quick', '--unbuffered', '--binary-as-hex', '--skip-reconnect'];
    this.#client = spawn(
      findProgram(context, 'mariadb'),
      [...args, ...options, '--default-character-set=utf8mb4', `--max-allowed-packet=${MAX_PACKET_BYTES}`],
      { env: { ...context.environment, ...env } },
    );
    this.#exit = exitOf('mariadb', this.#client);
    // Both errors are reported when the output ends.
    this.#exit.catch(() => undefined);
    this.#client.stdin.on('error', () => undefined);
    this.#lines = linesOf(this.#client.stdout.setEncoding('latin1'));
  }

  /** Takes the snapshot, and returns its position. @throws AgentError */
  async begin(): Promise<LogPosition> {
    const values: string[] = [];
    for await (const [, hex = ''] of this.#query(BEGIN))
      values.push(Buffer.from(hex.slice(2), 'hex').toString());
    const [file, offset] = values;
    if (!file || !offset) throw new AgentError('the snapshot has no position in the binary log');
    return { file, offset: BigInt(offset) };
  }

  /** Yields the statements that insert the rows of the tables. @throws AgentError */
  async *inserts(tables: readonly DumpedTable[]): AsyncGenerator<string> {
    for (const { selection, insert } of tables) {
      let rows = '';
      // The rollback releases the table's metadata lock, for which DDL would wait until the end of the dump.
      for await (const fields of this.#query(`select ${selection}; rollback to unlocked`)) {
        rows += `${rows && ','}(${literalsOf(fields).join()})`;
        if (rows.length < INSERT_BYTES) continue;
        yield `${insert} ${rows};\n`;
        rows = '';
      }
      if (rows !== '') yield `${insert} ${rows};\n`;
    }
  }

  close(): void {
    this.#client.kill('SIGKILL');
  }

  async *#query(statements: string): AsyncGenerator<string[]> {
    // A random row marks the end of the result, because any fixed one could be data.
    const end = randomBytes(16).toString('hex').toUpperCase();
    this.#client.stdin.write(`${statements};\nselect x'${end}';\n`);
    for (let line = await this.#lines.next(); !line.done; line = await this.#lines.next()) {
      if (line.value === `0x${end}`) return;
      yield line.value.split('\t');
    }
    await this.#exit;
    throw new AgentError('the session of the snapshot has ended early');
  }
}

/** Returns the literals of a row. A value is a string in hex, a number or a time. */
function literalsOf(fields: readonly string[]): string[] {
  const literals: string[] = [];
  for (let at = 0; at < fields.length; at += 2) {
    const value = fields[at + 1] ?? '';
    if (fields[at] === '1') literals.push('NULL');
    else if (value === '0x') literals.push("''");
    // In quotes, the index of an ENUM could be taken for one of its labels.
    else literals.push(/^(0x|\d+$)/.test(value) ? value : `'${value}'`);
  }
  return literals;
}

/** Unlike `readline`, this reads no further than its consumer, so that a table need not fit into memory. */
async function* linesOf(chunks: AsyncIterable<string>): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of chunks) {
    const lines = chunk.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    yield* lines;
  }
}
