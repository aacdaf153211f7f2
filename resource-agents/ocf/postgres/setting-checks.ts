import { existsSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { programDirectory } from '../../shared/database/server-programs.ts';
import { mainFile, settingsIn } from './configuration-files.ts';
import type { ManagedSection } from './managed-section.ts';
import type { Context } from './parameters.ts';
import { ownSettings, tlsOverrides } from './server-tls.ts';
import { startProblem } from './trial-start.ts';

/** The settings that the agent sets itself, or by which it and the other nodes find the server. */
const RESERVED = new RegExp(
  '^(listen_addresses|port|unix_socket_\\w+|data_directory|(config|hba|ident|external_pid)_file|include\\w*|' +
    'primary_(conninfo|slot_name)|synchronous_standby_names|hot_standby|wal_log_hints|recovery_target\\w*)$',
);
/** Below these values, the replicas or the agent might find no free connection. */
const MINIMUM: Readonly<Record<string, number>> = {
  max_connections: 20,
  max_wal_senders: 10,
  max_replication_slots: 10,
};

export function isReservedSetting(name: string): boolean {
  return RESERVED.test(name);
}

/** Returns why a server would not start or not replicate with these settings and the `lines` that express them. */
export async function settingsProblem(
  context: Context,
  settings: ReadonlyMap<string, string>,
  { section, lines }: { readonly section: ManagedSection; readonly lines: readonly string[] },
): Promise<string | undefined> {
  const problem = [...settings].map((each) => valueProblem(context, settings, each)).find(Boolean);
  if (problem !== undefined) return problem;
  // The trial lies beside the real file, so that it includes the same files.
  const trial = `${section.path}.holdfast-trial`;
  section.write(lines, trial);
  try {
    return await startProblem(context, trial, tlsOverrides(context, trial));
  } finally {
    rmSync(trial, { force: true });
  }
}

/** Finds what the server would notice only when it starts, or when a session begins. */
function valueProblem(
  context: Context,
  settings: ReadonlyMap<string, string>,
  [name, value]: readonly [string, string],
): string | undefined {
  if (isReservedSetting(name)) return `${name} cannot be shared, because the agent depends on it`;
  if (name === 'wal_level' && /^minimal$/i.test(value)) return 'wal_level=minimal prevents replication';
  if (Object.hasOwn(MINIMUM, name) && Number(value) < (MINIMUM[name] ?? 0))
    return `${name} must be at least ${MINIMUM[name]}`;
  if (
    /reserved_connections$/.test(name) &&
    2 * Number(value) >= Number(settings.get('max_connections') ?? 100)
  )
    return `${name} must be less than half of max_connections`;
  const absent = neededPaths(context, settings, name).find((each) => !existsSync(each));
  if (absent !== undefined) return `${name}: ${absent} does not exist`;
  const library = /_preload_libraries$/.test(name) ? missingLibrary(context, name, value) : undefined;
  return library && `${name}: the library ${library} is not installed`;
}

/** Returns the files and directories without which a server with this setting does not start. */
function neededPaths(context: Context, settings: ReadonlyMap<string, string>, name: string): string[] {
  const all = new Map([...settingsIn(mainFile(context)), ...settings]);
  const path = (setting: string, fallback = '') =>
    resolve(context.parameters.pgdata, all.get(setting) ?? fallback);
  const isOn = (setting: string) => /^(on|true|yes|1)$/i.test(all.get(setting) ?? '');
  if (name === 'ssl' && isOn(name) && !ownSettings(context).includes('ssl_key_file'))
    return [path('ssl_cert_file', 'server.crt'), path('ssl_key_file', 'server.key')];
  if (/^(logging_collector|log_directory)$/.test(name) && isOn('logging_collector'))
    // The server creates a directory only inside its own.
    return all.get('log_directory')?.startsWith('/') ? [path('log_directory')] : [];
  return /^ssl_\w+_file$/.test(name) ? [path(name)] : [];
}

/** Returns the first library of a setting's list that the programs of a context lack. */
export function missingLibrary(context: Context, setting: string, list: string): string | undefined {
  const directory = ['lib', 'lib64', 'lib/postgresql', '../../lib64/pgsql', 'lib64/pgsql']
    .map((each) => join(programDirectory(context), '..', each))
    .find((each) => existsSync(join(each, 'plpgsql.so')));
  if (directory === undefined) return undefined;
  const isInstalled = (path: string) => existsSync(path) || existsSync(`${path}.so`);
  const names = list.split(',').map((each) => each.trim().replaceAll('"', ''));
  const place = setting.startsWith('local') ? join(directory, 'plugins') : directory;
  return names.find(
    (name) => name !== '' && !isInstalled(resolve(place, name.replace(/^\$libdir/, directory))),
  );
}
