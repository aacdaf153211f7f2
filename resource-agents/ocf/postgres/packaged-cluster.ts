import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AgentError, unlessAbsent } from '@holdfast/agent-sdk';
import { replaceFileSync } from '@holdfast/store/files';
import { configurationFile } from '../../shared/database/server-paths.ts';
import { lastLine, runAsServerUser } from '../../shared/database/server-programs.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { readControl } from './data-files.ts';
import type { Context } from './parameters.ts';
import { endpointArguments, isStandby } from './server-status.ts';

/* Debian's package creates a database on every host, starts it, and starts it again at each boot. */

/** PostgreSQL's FirstNormalObjectId. Every object that initdb has not made has at least this ID. */
const FIRST_USER_OID = 16_384;
/** The databases of initdb that accept connections. */
const INITIAL_DATABASES = ['postgres', 'template1'];
/**
 * Searches every catalog for such an object, and for large objects, whose ID the user can choose. The counter of the
 * IDs proves nothing, because autovacuum advances it too. Single-user mode reads only one line.
 */
const COUNT_OBJECTS =
  `set search_path = pg_catalog; do $$ declare catalog regclass; n bigint; total bigint; begin
  select count(*) from pg_largeobject_metadata into total;
  for catalog in select attrelid from pg_attribute join pg_class c on c.oid = attrelid where attname = 'oid' and relkind = 'r' loop
    execute format('select count(*) from %s where oid >= ${FIRST_USER_OID}', catalog) into n; total := total + n;
  end loop;
  perform set_config('holdfast.objects', total::text, false);
end $$; select 'objects:' || current_setting('holdfast.objects')`.replaceAll('\n', ' ');

/** Returns true only if the server is known to hold nothing but what initdb has made. @throws AgentError */
export async function isUnused(context: Context): Promise<boolean> {
  const { pgdata } = context.parameters;
  const base = join(pgdata, 'base');
  const isUsers = (name: string) => Number.parseInt(name, 10) >= FIRST_USER_OID;
  const databases = readdirSync(base).filter((name) => /^\d+$/.test(name));
  if (databases.some((each) => isUsers(each) || readdirSync(join(base, each)).some(isUsers))) return false;
  if (readdirSync(join(pgdata, 'pg_tblspc')).length > 0 || isStandby(context)) return false;
  const isRunning = postmasterPid(pgdata) !== undefined;
  // A look into the catalogs of a crashed server would run its recovery.
  if (!isRunning && (await readControl(context)).state !== 'shut down') return false;
  for (const database of INITIAL_DATABASES)
    if ((await countObjects(context, database, isRunning)) > 0) return false;
  return true;
}

async function countObjects(context: Context, database: string, isRunning: boolean): Promise<number> {
  const config = configurationFile(context);
  const [program, ...args] = isRunning
    ? ['psql', ...endpointArguments(context), '-XwAtq']
    : [
        'postgres',
        '--single',
        '-D',
        context.parameters.pgdata,
        ...(config ? ['-c', `config_file=${config}`] : []),
      ];
  const input = `${COUNT_OBJECTS};\n`;
  const result = await runAsServerUser(context, program, [...args, database], 30_000, { input });
  const [, count] = /objects:(\d+)/.exec(result.stdout) ?? [];
  if (count === undefined)
    throw new AgentError(`cannot tell whether the database is in use: ${lastLine(result)}`);
  return Number(count);
}

/** Stops the server, and keeps Debian's units from starting it. Other servers of the host are not affected. */
export async function takeFromSystemd(context: Context): Promise<void> {
  const file = startFile(context);
  if (file !== undefined && isStartedAtBoot(context))
    replaceFileSync(file, '# Holdfast starts this server.\nmanual\n', { mode: 0o644 });
  if (file !== undefined && existsSync('/run/systemd/system')) {
    const unit = `postgresql@${dirname(file).split('/').slice(-2).join('-')}`;
    await context.run('systemctl', ['daemon-reload']);
    await context.run('systemctl', ['stop', unit], { timeoutMs: Math.min(60_000, context.remainingMs / 2) });
  }
  await stopPostgres(context, Math.min(60_000, context.remainingMs));
}

/** Returns false if Debian's `postgresql.service` leaves this server alone. */
export function isStartedAtBoot(context: Context): boolean {
  const file = startFile(context);
  return !/^\s*(manual|disabled)\b/m.test((file && unlessAbsent(() => readFileSync(file, 'utf8'))) ?? '');
}

/** Returns true if Debian's `postgresql.service` cannot start this server, because it does not know it. */
export function isUnknownToDebian(context: Context): boolean {
  return startFile(context) === undefined && existsSync('/usr/bin/pg_ctlcluster');
}

export function startFile(context: Context): string | undefined {
  const config = configurationFile(context);
  return config?.startsWith('/etc/postgresql/') ? join(dirname(config), 'start.conf') : undefined;
}
