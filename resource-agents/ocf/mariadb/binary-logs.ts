import { existsSync, linkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AgentError, ReplicationBoard } from '@holdfast/agent-sdk';
import { syncDirectorySync } from '@holdfast/store/files';
import type { Context, SqlClient } from '../../shared/mysql-family/flavor.ts';
import { optionValue } from '../../shared/mysql-family/pending-restart.ts';

/** Retention in seconds of the agent's own binary log. A replica that was down for longer is rebuilt. */
const RETENTION_SECONDS = 7 * 86_400;
/** Marks a data directory that had no binary log before the agent's. */
const OWN_LOG = 'holdfast-binlog';

/**
 * Returns the option that keeps the agent's own binary log from filling the disk. A log that the DBA has configured, or
 * that existed before, may be kept for a point-in-time recovery, and gets no expiry.
 */
export function expiryOptions(context: Context, fromFile: string): string[] {
  const isSet = (name: string) => optionValue(context, fromFile, name) !== undefined;
  const { datadir } = context.parameters;
  if (isSet('log_bin')) return [];
  if (!existsSync(join(datadir, 'binlog.index'))) writeFileSync(join(datadir, OWN_LOG), '');
  const isOwn = existsSync(join(datadir, OWN_LOG));
  return isOwn && !isSet('expire_logs_days') && !isSet('binlog_expire_logs_seconds')
    ? [`--binlog-expire-logs-seconds=${RETENTION_SECONDS}`]
    : [];
}

/** Gives each binary log a second name, under which it outlasts RESET MASTER. @throws AgentError */
export async function keepBinaryLogs(context: Context, sql: SqlClient): Promise<void> {
  const { base = '' } = await sql.query('select hex(@@log_bin_basename) as base');
  const directory = dirname(Buffer.from(base, 'hex').toString());
  const prefix = join(directory, `aside-${new Date().toISOString().replace(/[-:.Z]/g, '')}`);
  const logs = await sql.rows('show binary logs');
  try {
    for (const { Log_name: name = '' } of logs)
      if (existsSync(join(directory, name))) linkSync(join(directory, name), `${prefix}.${name}`);
    syncDirectorySync(directory);
  } catch (error) {
    throw new AgentError(`cannot move the binary logs aside: ${(error as Error).message}`);
  }
  await new ReplicationBoard(context)
    .noteInHistory(`moved the binary logs to ${prefix}.*`)
    .catch(({ message }: Error) => context.log('warn', message));
}
