import { runAsServerUser } from '../../shared/database/server-programs.ts';
import type { Context } from './parameters.ts';

/**
 * Settings that must be at least as high on a standby as on the primary that wrote the WAL, with their names in
 * `pg_controldata` (PostgreSQL manual, "Hot Standby", "Administrator's Overview").
 */
export const HOT_STANDBY_LIMITS = {
  max_connections: 'max_connections',
  max_worker_processes: 'max_worker_processes',
  max_wal_senders: 'max_wal_senders',
  max_prepared_transactions: 'max_prepared_xacts',
  max_locks_per_transaction: 'max_locks_per_xact',
} as const;

type Values = Readonly<Record<string, number>>;

/** Returns the settings for which the WAL replayed so far requires a higher value than the current one. */
export async function higherValuesNeeded(context: Context, present: Values): Promise<Values> {
  const { stdout } = await runAsServerUser(context, 'pg_controldata', ['-D', context.parameters.pgdata]);
  const needed = Object.entries(HOT_STANDBY_LIMITS).map(([name, shown]) => {
    return [name, Number(new RegExp(`^${shown} setting:\\s*(\\d+)`, 'm').exec(stdout)?.[1] ?? 0)] as const;
  });
  return Object.fromEntries(needed.filter(([name, value]) => value > (present[name] ?? 0)));
}

/**
 * Returns the arguments that start a standby with the values that its WAL requires. They are not written to a file, so
 * the configured value applies again at the first start after the primary has lowered its own.
 *
 * @param settings arguments that name the configuration file
 */
export async function raisedSettings(context: Context, settings: readonly string[]): Promise<string[]> {
  const queries = Object.keys(HOT_STANDBY_LIMITS).map(async (name) => {
    const { stdout } = await runAsServerUser(context, 'postgres', [
      '-D',
      context.parameters.pgdata,
      ...settings,
      '-C',
      name,
    ]);
    return [name, Number(stdout.trim())] as const;
  });
  const needed = await higherValuesNeeded(context, Object.fromEntries(await Promise.all(queries)));
  return Object.entries(needed).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
}
