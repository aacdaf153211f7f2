import { statSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { configurationFile } from '../../shared/database/server-paths.ts';
import { allGroups, lastLine, runAsServerUser } from '../../shared/database/server-programs.ts';
import { removeStaleLocks } from '../../shared/processes/server-processes.ts';
import { raisedSettings } from './hot-standby-limits.ts';
import type { Context } from './parameters.ts';
import { configErrorIn } from './server-log.ts';
import { isReady, isStandby, readServerStatus, refusalIn } from './server-status.ts';
import { prepareTls } from './server-tls.ts';
import { applyShared } from './shared-configuration.ts';

/**
 * Starts the server without waiting for it. @throws AgentError if its configuration is invalid
 * @param overrides `NAME=VALUE` for this run, without characters that a shell interprets
 */
export async function startServer(context: Context, overrides: readonly string[] = []): Promise<void> {
  const { pgdata, options } = context.parameters;
  removeStaleLocks(pgdata, pgdata, 0);
  prepareTls(context);
  await applyShared(context, false);
  await configuredValue(context, 'port');
  const settings = fileArguments(context);
  const raised = isStandby(context) ? await raisedSettings(context, settings) : [];
  const given = [...settings, ...raised].map((each) => `'${each.replaceAll("'", `'\\''`)}'`).join(' ');
  const all = [given, options, ...overrides.map((each) => `-c ${each}`)].join(' ');
  const args = ['start', '-D', pgdata, '-l', logOf(context), '-W', '-o', all.trim()];
  // Clear the inherited marker, or the server would be killed together with the bring-up process.
  const own = { ...(await allGroups(context)), env: { HOLDFAST_PID_FILE: '' } };
  const result = await runAsServerUser(context, 'pg_ctl', args, 60_000, own);
  if (result.code !== 0) throw new AgentError(`pg_ctl failed: ${lastLine(result)}; see ${logOf(context)}`);
}

/** Reads a setting from the configuration files. @throws AgentError if they are invalid */
export async function configuredValue(context: Context, name: string): Promise<string> {
  const args = ['-C', name, '-D', context.parameters.pgdata, ...fileArguments(context)];
  const result = await runAsServerUser(context, 'postgres', args);
  if (result.code !== 0)
    throw new AgentError(`invalid server configuration: ${configErrorIn(result.stderr)}`);
  return result.stdout.trim();
}

function fileArguments(context: Context): string[] {
  const config = configurationFile(context);
  return config === undefined ? [] : ['-c', `config_file=${config}`];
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

/** Returns true once the server accepts connections, even if it refuses the agent. */
export async function answersQueries(context: Context): Promise<boolean> {
  return readServerStatus(context).then(
    () => true,
    async (error) => isReady(context) && (await refusalIn(context, error)) !== undefined,
  );
}
