import { spawn } from 'node:child_process';
import { buffer, text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { AgentError } from '@holdfast/agent-sdk';
import { findProgram } from '../../shared/mysql-family/data-directory.ts';
import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { quoted, Sql } from '../../shared/mysql-family/sql.ts';
import { exitOf } from './child-exit.ts';
import { requireUnchanged } from './concurrent-changes.ts';
import { dumpProblem } from './copy-limits.ts';
import { listTables } from './dump-tables.ts';
import { binlogStateAt } from './gtid.ts';
import type { Context } from './parameters.ts';
import { readState } from './read-state.ts';
import { type LogPosition, MAX_PACKET_BYTES, Snapshot } from './snapshot.ts';

/*
 * `mariadb-dump` supplies only the definitions. It would round FLOAT values, convert strings and lose invalid dates, so
 * the agent reads the rows itself.
 */

/** Timeout in milliseconds for a query that reads all definitions or scans a binary log file. */
const SCAN_MS = 300_000;
const DEFINITIONS = ['--no-data', '--skip-lock-tables', '--default-character-set=utf8mb4'];
const SYSTEM_TABLES = ['--databases', 'mysql', '--ignore-table=mysql.gtid_slave_pos', '--skip-triggers'];
const USER_TABLES = ['--all-databases', '--ignore-database=mysql', '--events', '--skip-triggers'];
const TRIGGERS = ['--all-databases', '--no-create-db', '--no-create-info', '--triggers'];
/** With these settings, the server stores every value that a table can hold. */
const VERBATIM = `set names utf8mb4;
set session sql_mode = 'no_auto_value_on_zero,allow_invalid_dates', time_zone = '+00:00', foreign_key_checks = 0,
  check_constraint_checks = 0;
/*M!101100 set session system_versioning_insert_history = 1 */;
`;
const LOAD_SESSION =
  'set session sql_log_bin = 0, autocommit = 1, max_statement_time = 0, wait_timeout = 86400';

/** Loads an exact dump of the server at `address`, and returns its GTID position. @throws AgentError */
export async function loadDump(context: Context, address: string): Promise<string> {
  const source = new Sql(context, address);
  const own = new Sql(context);
  const snapshot = new Snapshot(context, source);
  let position: string;
  try {
    const start = await snapshot.begin();
    // This follows the snapshot, so that a table which is created later counts as a concurrent change.
    const problem = await dumpProblem(source, own);
    if (problem) throw new AgentError(problem);
    const lookup = `select binlog_gtid_pos(${quoted(start.file)}, ${start.offset}) as position`;
    ({ position = '' } = await source.query(lookup, SCAN_MS));
    await load(context, own, await readDump(context, source, snapshot, start));
    await requireUnchanged(context, source, start, 'rows');
  } finally {
    snapshot.close();
  }
  const state = quoted(binlogStateAt((await readState(source)).binlogState, position));
  // Seed the binary log state with the earlier history, so that others can replicate from this server.
  await own.query(
    `reset master; set global gtid_slave_pos=${quoted(position)}; set global gtid_binlog_state=${state}`,
  );
  return position;
}

/** Reads at once all that the snapshot does not cover, and returns the statements of the whole dump. */
async function readDump(
  context: Context,
  source: SqlClient,
  snapshot: Snapshot,
  start: LogPosition,
): Promise<AsyncIterable<string | Buffer>> {
  const tables = await listTables(source, SCAN_MS);
  const systemRows = await text(snapshot.inserts(tables.filter(({ isSystem }) => isSystem)));
  const systemTables = await readDefinitions(context, source, SYSTEM_TABLES);
  const userTables = await readDefinitions(context, source, USER_TABLES);
  const triggers = await readDefinitions(context, source, TRIGGERS);
  await requireUnchanged(context, source, start, 'definitions');
  return (async function* () {
    // The routines are rows of `mysql.proc`, and views need them. Triggers must not fire for the copied rows.
    yield* [systemTables, VERBATIM, systemRows, 'flush privileges;\n', userTables, VERBATIM];
    yield* snapshot.inserts(tables.filter(({ isSystem }) => !isSystem));
    yield triggers;
  })();
}

async function readDefinitions(context: Context, source: SqlClient, options: string[]): Promise<Buffer> {
  const { args, env } = source.connection;
  const dump = spawn(findProgram(context, 'mariadb-dump'), [...args, ...DEFINITIONS, ...options], {
    env: { ...context.environment, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [statements] = await Promise.all([buffer(dump.stdout), exitOf('mariadb-dump', dump)]);
  return statements;
}

async function load(context: Context, own: SqlClient, dump: AsyncIterable<string | Buffer>): Promise<void> {
  await dropLeftoverDatabases(own);
  const { limit = '' } = await own.query('select @@global.max_allowed_packet as `limit`');
  await own.query(`set global max_allowed_packet=${MAX_PACKET_BYTES}`);
  const { args, env } = own.connection;
  // The first two keep the comments and the line ends in triggers and events.
  const options = ['--comments', '--binary-mode', `--max-allowed-packet=${MAX_PACKET_BYTES}`];
  const client = spawn(
    findProgram(context, 'mariadb'),
    [...args, ...options, `--init-command=${LOAD_SESSION}`],
    {
      env: { ...context.environment, ...env },
      stdio: ['pipe', 'ignore', 'pipe'],
    },
  );
  // The client's error comes first, because it explains a broken pipe.
  const results = await Promise.allSettled([exitOf('mariadb', client), pipeline(dump, client.stdin)]);
  await own.query(`set global max_allowed_packet=${Number(limit)}`);
  for (const each of results) if (each.status === 'rejected') throw each.reason;
}

/** Drops the databases left by an interrupted load, which may no longer exist on the source. */
async function dropLeftoverDatabases(own: SqlClient): Promise<void> {
  const { rest = '' } = await own.query(`
    select coalesce(group_concat(concat('drop database \`', replace(schema_name, '\`', '\`\`'), '\`')
      separator ';'), '') as rest from information_schema.schemata
    where schema_name not in ('mysql', 'information_schema', 'performance_schema', 'sys')`);
  if (rest !== '') await own.query(`set session sql_log_bin=0, foreign_key_checks=0; ${rest}`, SCAN_MS);
}
