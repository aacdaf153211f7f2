import { spawn } from 'node:child_process';
import { findProgram } from '../../shared/mysql-family/data-directory.ts';
import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { quoted, Sql } from '../../shared/mysql-family/sql.ts';
import { exitOf } from './child-exit.ts';
import { binlogStateAt } from './gtid.ts';
import type { Context } from './parameters.ts';
import { readState } from './read-state.ts';

/** The server's maximum packet size in bytes. A dump writes binary values in hex, doubling a row's size. */
const MAX_PACKET_BYTES = 2 ** 30;
/** Options for a consistent dump of all databases and users at one GTID position. */
const DUMP = [
  '--all-databases',
  '--single-transaction',
  '--quick',
  '--master-data=1',
  '--gtid',
  '--routines',
  '--events',
  '--triggers',
  '--hex-blob',
  `--max-allowed-packet=${MAX_PACKET_BYTES}`,
  '--flush-privileges',
  '--ignore-table=mysql.gtid_slave_pos',
];

/** Loads a dump of the server at `address`, and returns its GTID position. */
export async function loadDump(context: Context, address: string): Promise<string> {
  const source = new Sql(context, address);
  const own = new Sql(context);
  await dropLeftoverDatabases(own);
  const { limit = '' } = await own.query('select @@global.max_allowed_packet as `limit`');
  await own.query(`set global max_allowed_packet=${MAX_PACKET_BYTES}`);
  try {
    await transfer(context, source, own);
  } finally {
    await own.query(`set global max_allowed_packet=${Number(limit)}`);
  }
  const { binlogState } = await readState(source);
  const { position = '' } = await own.query('select @@global.gtid_slave_pos as position');
  const state = quoted(binlogStateAt(binlogState, position));
  // Seed the binary log state with the earlier history, so that others can replicate from this server.
  await own.query(`reset master; set global gtid_binlog_state=${state}`);
  return position;
}

/** Drops the databases left by an interrupted load, which may no longer exist on the source. */
async function dropLeftoverDatabases(own: SqlClient): Promise<void> {
  const { rest = '' } = await own.query(`
    select coalesce(group_concat(concat('drop database \`', replace(schema_name, '\`', '\`\`'), '\`')
      separator ';'), '') as rest from information_schema.schemata
    where schema_name not in ('mysql', 'information_schema', 'performance_schema', 'sys')`);
  if (rest !== '') await own.query(`set session sql_log_bin=0; ${rest}`);
}

function transfer(context: Context, source: SqlClient, own: SqlClient): Promise<void> {
  const from = source.connection;
  const to = own.connection;
  const environment = (more: Readonly<Record<string, string>>) => ({ ...context.environment, ...more });
  const dump = spawn(findProgram(context, 'mariadb-dump'), [...from.args, ...DUMP], {
    env: environment(from.env),
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const load = spawn(
    findProgram(context, 'mariadb'),
    [...to.args, `--max-allowed-packet=${MAX_PACKET_BYTES}`, '--init-command=set session sql_log_bin=0'],
    {
      env: environment(to.env),
      stdio: ['pipe', 'ignore', 'pipe'],
    },
  );
  load.stdin.on('error', () => dump.kill());
  dump.stdout.pipe(load.stdin);
  return Promise.all([exitOf('mariadb-dump', dump), exitOf('mariadb', load)]).then(() => undefined);
}
