import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { AgentError } from '@holdfast/agent-sdk';
import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { type Context, runFile, type Seeding } from '../../shared/mysql-family/flavor.ts';
import { nameTables } from '../../shared/mysql-family/inexact-tables.ts';
import { finishSeeding, isSeeding, TRANSFER_MS } from '../../shared/mysql-family/seed-replica.ts';
import { startServer, stopServer } from '../../shared/mysql-family/server.ts';
import { quoted, Sql } from '../../shared/mysql-family/sql.ts';
import { serverProtection } from '../../shared/mysql-family/trusted-servers.ts';
import { readState } from './read-state.ts';
import { unblockClone } from './unblock-clone.ts';

/*
 * CLONE INSTANCE replaces the data of the empty server, which then exits and completes the clone at its next start. The
 * data directory stays marked as empty and unfinished until then, so a start after any interruption deletes everything.
 */

/** The error with which a successful clone ends, because no supervisor of MySQL's own can restart the server. */
const RESTART_NEEDED = /ERROR 3707 /;
/** The contents of the state file. */
const STEP = { copied: 'copied', restarted: 'restarted' } as const;

/** Builds a replica with the clone plugin. */
export const seeding: Seeding = {
  programs: [],
  seriesOf,
  copyProblem: (_context, source) => findUnclonableTables(source),
  copy,
  hasCopy: (context) => existsSync(stateFile(context)),
  forgetCopy: (context) => rmSync(stateFile(context), { force: true }),
  install,
  serve: unblockClone,
  async resumeAfterExit(context) {
    // The seeding process writes the state file before it exits, so look for the process first.
    if (isSeeding(context)) return true;
    if (!needsRestart(context)) return false;
    await restart(context);
    return true;
  },
};

/** Before 8.0.37, the clone plugin requires the same patch release on both servers. */
function seriesOf(version: string): string {
  const [exact = version, series = version, patch] = /^(\d+\.\d+)\.(\d+)/.exec(version) ?? [];
  return series === '8.0' && Number(patch) < 37 ? exact : series;
}

/** Returns a warning if there are tables whose rows the clone plugin would leave out. */
async function findUnclonableTables(sql: SqlClient): Promise<string | undefined> {
  const tables = await nameTables(
    sql,
    `engine not in ('InnoDB', 'BLACKHOLE', 'FEDERATED')
      and not (table_schema = 'mysql' and table_name in ('general_log', 'slow_log'))`,
  );
  return tables && `a new replica would lack the rows of ${tables}: convert to InnoDB`;
}

async function copy(context: Context, address: string): Promise<void> {
  const { port, replication_user, replication_password } = context.parameters;
  const problem = await findUnclonableTables(new Sql(context, address));
  if (problem) throw new AgentError(problem);
  const donor = `${quoted(replication_user)}@${quoted(address)}:${port}`;
  const statements = [
    // A repeated clone must first drop the databases of the previous one.
    context.flavor.statements.allowAdministrator,
    `set global clone_valid_donor_list=${quoted(`${address}:${port}`)}, global clone_ssl_ca=${quoted(serverProtection(context, address).ca)}`,
    `clone instance from ${donor} identified by ${quoted(replication_password)} require ssl`,
  ];
  await new Sql(context).query(statements.join('; '), TRANSFER_MS).catch((error: Error) => {
    if (!RESTART_NEEDED.test(error.message)) throw error;
  });
  writeFileSync(stateFile(context), STEP.copied);
}

async function install(context: Context): Promise<boolean> {
  if (needsRestart(context) && !(await restart(context))) return false;
  const sql = new Sql(context);
  const { state } = await sql.query('select max(state) as state from performance_schema.clone_status');
  const { gtid } = await readState(sql);
  // If the server could not complete the clone, it has gone back to its empty database, and the copy is repeated.
  // The same happens if a table that it omits was created after the check.
  const isComplete = state === 'Completed' && gtid !== '' && !(await findUnclonableTables(sql));
  if (isComplete) finishSeeding(context, `${gtid}, from a clone`);
  seeding.forgetCopy(context);
  return isComplete;
}

function needsRestart(context: Context): boolean {
  return seeding.hasCopy(context) && readFileSync(stateFile(context), 'utf8') === STEP.copied;
}

/** Returns false while the server is still starting. */
async function restart(context: Context): Promise<boolean> {
  await stopServer(context);
  writeFileSync(stateFile(context), STEP.restarted);
  return startServer(context);
}

function stateFile(context: Context): string {
  return runFile(context, '-copy.state');
}
