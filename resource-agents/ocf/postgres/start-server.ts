import { statSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { configurationFile } from '../../shared/database/server-paths.ts';
import { allGroups, lastLine, runAsServerUser } from '../../shared/database/server-programs.ts';
import { removeStaleLocks } from '../../shared/processes/server-processes.ts';
import { raisedSettings } from './hot-standby-limits.ts';
import type { Context } from './parameters.ts';
import { configErrorIn } from './server-log.ts';
import { isStandby, readServerStatus } from './server-status.ts';

/**
 * Starts the server without waiting for it. @throws AgentError if its configuration is invalid
 * @param overrides `NAME=VALUE` for this run, without characters that a shell interprets
 */
export async function startServer(context: Context, overrides: readonly string[] = []): Promise<void> {
  const { pgdata, options } = context.parameters;
  removeStaleLocks(pgdata, pgdata, 0);
  const config = configurationFile(context);
  const settings = config === undefined ? [] : ['-c', `config_file=${config}`];
  const checked = await runAsServerUser(context, 'postgres', ['-D', pgdata, ...settings, '-C', 'port']);
  if (checked.code !== 0)
    throw new AgentError(`invalid server configuration: ${configErrorIn(checked.stderr)}`);
  const raised = isStandby(context) ? await raisedSettings(context, settings) : [];
  const given = [...settings, ...raised].map((each) => `'${each.replaceAll("'", `'\\''`)}'`).join(' ');
  const all = [given, options, ...overrides.map((each) => `-c ${each}`)].join(' ');
  const args = ['start', '-D', pgdata, '-l', logOf(context), '-W', '-o', all.trim()];
  // Clear the inherited marker, or the server would be killed together with the bring-up process.
  const own = { ...(await allGroups(context)), env: { HOLDFAST_PID_FILE: '' } };
  const result = await runAsServerUser(context, 'pg_ctl', args, 60_000, own);
  if (result.code !== 0) throw new AgentError(`pg_ctl failed: ${lastLine(result)}; see ${logOf(context)}`);
}

/** Returns the file to which the server writes before its own logging starts. */
export function logOf(context: Context, debianLogs = '/var/log/postgresql'): string {
  const { logfile, pgdata } = context.parameters;
  if (logfile !== undefined) return logfile;
  // Keep using the file of Debian's package, which is rotated, if the server can write to it.
  const [, version, name] =
    /\/postgresql\/([^/]+)\/([^/]+)\/postgresql\.conf$/.exec(configurationFile(context) ?? '') ?? [];
  const debian = join(debianLogs, `postgresql-${version}-${name}.log`);
  const ownerOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.uid;
  return name !== undefined && ownerOf(debian) === (ownerOf(pgdata) ?? -1)
    ? debian
    : join(pgdata, 'startup.log');
}

export async function acceptsQueries(context: Context): Promise<boolean> {
  return readServerStatus(context).then(
    () => true,
    () => false,
  );
}
