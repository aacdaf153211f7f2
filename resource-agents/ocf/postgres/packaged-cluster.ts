import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { replaceFileSync } from '@holdfast/store/files';
import { configurationFile } from '../../shared/database/server-paths.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { readControl } from './data-files.ts';
import type { Context } from './parameters.ts';
import { query } from './server-status.ts';

/* Debian's package creates a database on every host, starts it, and starts it again at each boot. */

/** PostgreSQL's FirstNormalObjectId. The first role, table or other object after initdb moves the counter there. */
const FIRST_USER_OID = 16_384;

/** Returns true only if nothing was ever created in the database. @throws AgentError */
export async function isUnused(context: Context): Promise<boolean> {
  const { pgdata } = context.parameters;
  const base = join(pgdata, 'base');
  const isUsers = (name: string) => Number.parseInt(name, 10) >= FIRST_USER_OID;
  const databases = readdirSync(base).filter((name) => /^\d+$/.test(name));
  if (databases.some((each) => isUsers(each) || readdirSync(join(base, each)).some(isUsers))) return false;
  if ((await readControl(context)).nextOid >= FIRST_USER_OID) return false;
  // The control file knows only the last checkpoint, so it proves nothing after a crash.
  const isRunning = postmasterPid(pgdata) !== undefined;
  if (isRunning) await query(context, 'checkpoint');
  const { state, nextOid } = await readControl(context);
  return nextOid < FIRST_USER_OID && (isRunning || state.startsWith('shut down'));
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

export function startFile(context: Context): string | undefined {
  const config = configurationFile(context);
  return config?.startsWith('/etc/postgresql/') ? join(dirname(config), 'start.conf') : undefined;
}
