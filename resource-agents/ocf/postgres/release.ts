import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { replaceFileSync, syncDirectorySync } from '@holdfast/store/files';
import { directoryState } from '../../shared/database/new-database.ts';
import { lastLine, programDirectory, runAsServerUser } from '../../shared/database/server-programs.ts';
import { serverProcesses } from '../../shared/processes/server-processes.ts';
import { changeSettings } from './auto-conf.ts';
import { mainFile } from './configuration-files.ts';
import { readControl, shutdownId } from './data-files.ts';
import { startFile } from './packaged-cluster.ts';
import { type Context, ownRoles } from './parameters.ts';
import { REWIND_FUNCTIONS } from './remote-primary.ts';
import { isStandby } from './server-status.ts';
import { dissolveShared } from './shared-configuration.ts';
import { memberSlotsOnDisk } from './slot-names.ts';
import { name, text } from './sql-quoting.ts';

/** The settings with which a server would look for the other nodes, or wait for them. */
const OF_THE_CLUSTER = [
  'primary_conninfo',
  'primary_slot_name',
  'synchronous_standby_names',
  'synchronized_standby_slots',
  'sync_replication_slots',
];

/**
 * Hands the data of a deleted resource back to the host. A replica stays a standby, so that the hosts cannot get two
 * writable copies. Returns the command that starts the former primary. @throws AgentError
 * @param shutdown the last shutdown of the primary, if this is its node
 */
export async function release(context: Context, shutdown: string): Promise<string | undefined> {
  const { pgdata } = context.parameters;
  if (shutdown === '' && directoryState(pgdata) !== 'database') return undefined;
  // The server that runs after an interrupted removal is the one that an operator has started.
  const isRunning = serverProcesses(pgdata).length > 0;
  if (isRunning && (shutdown === '' || isStandby(context)))
    throw new AgentError(`a server is running in ${pgdata}`);
  if (shutdown !== '' && isStandby(context) && shutdownId(await readControl(context)) !== shutdown)
    throw new AgentError(`${pgdata} does not hold the data of the last primary: check the mounts`);
  await dissolveShared(context);
  changeSettings(context, Object.fromEntries(OF_THE_CLUSTER.map((each) => [each, undefined])));
  if (isRunning) return startCommand(context);
  // Nothing would advance these slots any more, so they would retain WAL.
  for (const slot of memberSlotsOnDisk(context))
    rmSync(join(pgdata, 'pg_replslot', slot), { recursive: true });
  if (shutdown === '') return undefined;
  rmSync(join(pgdata, 'standby.signal'), { force: true });
  syncDirectorySync(pgdata);
  await dropRoles(context);
  const file = startFile(context);
  if (file !== undefined) replaceFileSync(file, 'auto\n', { mode: 0o644 });
  if (file !== undefined) await context.run('systemctl', ['daemon-reload']);
  return startCommand(context);
}

/** Drops the roles that the cluster has made. One that owns something cannot be dropped, and loses its login. */
async function dropRoles(context: Context): Promise<void> {
  const { pgdata } = context.parameters;
  const roles = ownRoles(context);
  // In single-user mode, each line is a transaction, and an error does not end the session.
  const lines = [
    'set default_transaction_read_only = off',
    ...roles.flatMap((role) => [
      `alter role ${name(role)} nologin password null`,
      `revoke execute on function ${REWIND_FUNCTIONS.join(', ')} from ${name(role)}`,
      `drop role ${name(role)}`,
    ]),
    `select 'logins:' || count(*) from pg_roles where rolcanlogin and rolname in (${roles.map(text).join(', ')})`,
  ];
  const args = [
    '--single',
    '-D',
    pgdata,
    '-c',
    `config_file=${mainFile(context)}`,
    '-c',
    'exit_on_error=off',
    'postgres',
  ];
  const result = await runAsServerUser(context, 'postgres', args, context.remainingMs, {
    input: `${lines.join('\n')}\n`,
  });
  if (result.code !== 0 || !result.stdout.includes('logins:0'))
    throw new AgentError(`cannot drop the roles of the cluster: ${lastLine(result)}`);
}

function startCommand(context: Context): string {
  const { pgdata, user, config } = context.parameters;
  const file = startFile(context);
  if (file !== undefined) return `pg_ctlcluster ${dirname(file).split('/').slice(-2).join(' ')} start`;
  const options = config === undefined ? '' : ` -o --config-file=${config}`;
  const program = join(programDirectory(context), 'pg_ctl');
  return `runuser -u ${user} -- ${program} start -D ${pgdata} -l ${join(pgdata, 'startup.log')}${options}`;
}
