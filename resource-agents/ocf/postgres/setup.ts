import { existsSync, lchownSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type ActionResult, type AgentContext, AgentError, unlessAbsent } from '@holdfast/agent-sdk';
import type { HostSurvey } from '@holdfast/replication';
import { unitHazards } from '../../shared/database/enabled-units.ts';
import { directoryState, isBeingCreated, makeDatabase } from '../../shared/database/new-database.ts';
import { configurationFile } from '../../shared/database/server-paths.ts';
import {
  identityOf,
  lastLine,
  programDirectory,
  runAsServerUser,
} from '../../shared/database/server-programs.ts';
import { finishSetAside, setAside, setAsideProblem } from '../../shared/database/set-aside.ts';
import { backgroundContext } from '../../shared/processes/background-context.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { adminLogin } from './admin-login.ts';
import { prepareRepository, surveyBackups } from './backups.ts';
import { connectionTo, readClusterView } from './cluster-view.ts';
import { authenticationFile, hbaFile, mainFile, settingsIn } from './configuration-files.ts';
import { readControl } from './data-files.ts';
import { beginJob, cancelJob, readJob } from './job-steps.ts';
import { presentLocalData } from './local-data.ts';
import { isUnknownToDebian, isUnused, startFile, takeFromSystemd } from './packaged-cluster.ts';
import { type Context, PARAMETERS } from './parameters.ts';
import { pendingRestartOf } from './pending-restart.ts';
import { release } from './release.ts';
import { unloadedProblem } from './reload-server.ts';
import { replicationError } from './remote-primary.ts';
import { checkRestore } from './restore.ts';
import { confirmLogin, createApplication, nextLogin } from './roles.ts';
import { replaceServerFile } from './server-file.ts';
import { isReady, isStandby, readServerStatus } from './server-status.ts';
import { isReservedSetting } from './setting-checks.ts';
import {
  checkSettings,
  outdatedFile,
  sharedProblem,
  sharedWarnings,
  withSharedLock,
} from './shared-configuration.ts';
import { prepareUpgrade, surveyUpgrade, versions } from './upgrade-host.ts';

const OLDEST_SERIES = 13;
/** Marks a database that `prepare` has made, and its replicas. A repeated command keeps it. */
const CREATED = 'holdfast-created';
const CONFIGURATION_FILES = ['postgresql.conf', 'pg_hba.conf', 'pg_ident.conf'];

type Step = (context: Context, argument: (name: string) => string) => Promise<unknown>;

/** Each step can be repeated. One that changes anything must not be in `READING_SETUP_STEPS` of @holdfast/ports. */
const STEPS: Readonly<Record<string, Step>> = {
  survey: (context, argument) => survey(context, argument('port')),
  prepare: (context, argument) =>
    prepare(context, {
      source: argument('source'),
      adopts: argument('adopts') === 'true',
      port: argument('port'),
    }),
  // An agent of an earlier release refuses this step, and so a removal that it could not complete.
  'check-release': async (context) => void (await identityOf(context)),
  release: (context, argument) => release(context, argument('shutdown')),
  'admin-login': adminLogin,
  'check-backups': surveyBackups,
  'prepare-repository': prepareRepository,
  'check-restore': checkRestore,
  versions,
  'check-upgrade': surveyUpgrade,
  'prepare-upgrade': prepareUpgrade,
  'begin-job': beginJob,
  job: readJob,
  'cancel-job': cancelJob,
  check: async (context) => refuse(await sharedProblem(context)),
  'check-settings': async (context) => refuse(await checkSettings(context)),
  verify: (context, argument) => verify(context, argument('reloads') === 'true'),
  pending,
  'local-data': presentLocalData,
  // An adopted server has its own applications.
  login: async (context, argument) =>
    existsSync(join(context.parameters.pgdata, CREATED))
      ? createApplication(context, argument('database'), argument('password'))
      : undefined,
  'next-login': (context, argument) => nextLogin(context, argument('password')),
  'confirm-login': (context, argument) => confirmLogin(context, argument('database'), argument('login')),
};

/** The action `setup`, which serves `holdfast db create` and the commands that configure its database. */
export async function setup({ environment }: AgentContext): Promise<ActionResult> {
  const argument = (name: string) => environment[`OCF_RESKEY_${name}`] ?? '';
  const at = (pgdata: string) =>
    backgroundContext(PARAMETERS, 'setup', { ...environment, OCF_RESKEY_pgdata: pgdata });
  const context = at(
    argument('pgdata') || packagedDirectory(programDirectory(at('/nonexistent')), argument('name')),
  );
  const step = Object.hasOwn(STEPS, argument('step')) ? STEPS[argument('step')] : undefined;
  if (!step) throw new AgentError(`the action setup has no step "${argument('step')}"`);
  return { code: 0, output: `${JSON.stringify((await step(context, argument)) ?? null)}\n` };
}

/**
 * Returns the data directory that belongs to the programs of a Debian, PGDG or Red Hat package.
 * @param name selects a directory beside that one, for a further database
 */
function packagedDirectory(programs: string, name: string): string {
  const debian = /^\/usr\/lib\/postgresql\/(\d+)\//.exec(programs)?.[1];
  const pgdg = /^\/usr\/pgsql-(\d+)\//.exec(programs)?.[1];
  return debian
    ? `/var/lib/postgresql/${debian}/${name || 'main'}`
    : join('/var/lib/pgsql', pgdg ?? '', name || 'data');
}

/** @param wantedPort applies if no configuration exists yet */
async function survey(context: Context, wantedPort: string): Promise<HostSurvey> {
  const { pgdata: directory } = context.parameters;
  await identityOf(context);
  const printed = await runAsServerUser(context, 'postgres', ['--version']);
  const series = /\) (\d+)/.exec(printed.stdout)?.[1];
  if (series === undefined) throw new AgentError(`postgres does not print its version: ${lastLine(printed)}`);
  if (Number(series) < OLDEST_SERIES) refuse(`PostgreSQL ${series} is older than ${OLDEST_SERIES}`);
  const units = await unitHazards(context, ['postgresql*', 'patroni*']);
  const isDebian = startFile(context) !== undefined || isUnknownToDebian(context);
  refuse(units.find((each) => !(isDebian && each.includes(' postgresql.service '))));
  const data = await dataOf(context);
  if (data === 'unused' && !existsSync(join(directory, CREATED))) refuse(setAsideProblem(directory));
  const settings = new Map(settingsIn(mainFile(context)));
  const isNew = data !== 'database' && configurationFile(context) === undefined;
  const port = settings.get('port') ?? (isNew ? wantedPort || '5432' : '5432');
  const isRunning = postmasterPid(directory) !== undefined;
  if (!isRunning && (await isListening(Number(port))))
    refuse(
      `another server listens on port ${port}: ${isNew ? 'choose another with --port, or ' : ''}` +
        `give --directory if it is the one to adopt, because it is not that of ${directory}`,
    );
  const own = {
    settings: [...settings]
      .filter(([name]) => !isReservedSetting(name))
      .map(([name, value]) => [name, value.replace(/''|\\(['\\])/g, (_, escaped = "'") => escaped)] as const),
    rules: recordsIn(hbaFile(context)),
    userMaps: recordsIn(authenticationFile(context, 'ident')),
  };
  return {
    directory,
    series,
    port,
    data,
    ...(data !== 'empty' && { system: (await readControl(context)).system }),
    isReplica: isStandby(context),
    isRunning,
    ...(configurationFile(context) !== undefined && { own }),
  };
}

/** Returns the records of pg_hba.conf or pg_ident.conf, without comments and with single spaces. */
function recordsIn(path: string): string[] {
  const lines = (unlessAbsent(() => readFileSync(path, 'utf8')) ?? '').replaceAll('\\\n', '').split('\n');
  return lines
    .map((line) =>
      (line.match(/(?:"[^"]*"|[^\s"#])+|#.*/g) ?? []).filter((each) => each[0] !== '#').join(' '),
    )
    .filter((each) => each !== '');
}

async function dataOf(context: Context): Promise<HostSurvey['data']> {
  const { pgdata } = context.parameters;
  const state = directoryState(pgdata);
  if (state === 'empty' || isBeingCreated(pgdata)) return 'empty';
  if (state !== 'database') throw new AgentError(`${pgdata} is not empty, and holds no complete database`);
  return (await isUnused(context)) ? 'unused' : 'database';
}

/**
 * Leaves a stopped database on the source node, and room for a replica on any other. The source gets a new database
 * too, because hosts that were cloned from one image have the same system identifier in theirs.
 */
async function prepare(
  context: Context,
  { source, adopts, port }: { readonly source: string; readonly adopts: boolean; readonly port: string },
): Promise<{ movedTo?: string }> {
  const { pgdata } = context.parameters;
  const isSource = source === context.nodeName;
  finishSetAside(pgdata);
  await takeFromSystemd(context);
  const data = await dataOf(context);
  if (data === 'database' && !adopts) refuse(`${pgdata} holds data`);
  if (data === 'database' || (isSource && (adopts || existsSync(join(pgdata, CREATED))) && data === 'unused'))
    return {};
  const moved = data === 'unused' ? { movedTo: setAside(pgdata) } : {};
  if (isSource && !adopts) await makeDatabase(context, (_, directory) => initdb(context, directory, port));
  return moved;
}

export async function initdb(context: Context, directory: string, port = ''): Promise<void> {
  const args = [
    '-D',
    directory,
    '-A',
    'peer',
    '--auth-host=scram-sha-256',
    '-E',
    'UTF8',
    '--locale=C.UTF-8',
    '-k',
  ];
  const result = await runAsServerUser(context, 'initdb', args, context.remainingMs);
  if (result.code !== 0) throw new AgentError(`initdb failed: ${lastLine(result)}`);
  writeFileSync(join(directory, CREATED), '', { flag: 'wx', mode: 0o600 });
  // pg_rewind fails halfway at a file that it cannot overwrite.
  const { uid, gid } = await identityOf(context);
  if (uid !== undefined) lchownSync(join(directory, CREATED), uid, gid ?? -1);
  // Files in the data directory would take the place of the package's.
  if (configurationFile(context) !== undefined)
    for (const name of CONFIGURATION_FILES) rmSync(join(directory, name));
  else if (port !== '') {
    const path = join(directory, 'postgresql.conf');
    replaceServerFile(
      directory,
      { path, temporary: `${path}.new` },
      `${readFileSync(path, 'utf8')}port = ${Number(port)}\n`,
    );
  }
}

/** Fails until this node's server has loaded the parameters, and its password opens the primary. */
async function verify(context: Context, reloads: boolean): Promise<void> {
  const file = await outdatedFile(context);
  if (file !== undefined) refuse(sharedWarnings(context)[0] ?? `${file} is not up to date yet`);
  // The monitor holds the lock from its first write until it has sent the signal.
  if (reloads && isReady(context) && postmasterPid(context.parameters.pgdata) !== undefined)
    await withSharedLock(context, async () => refuse(await unloadedProblem(context)));
  const view = await readClusterView(context);
  const primary = view.record?.primary;
  if (primary !== undefined) refuse(await replicationError(context, connectionTo(context, view, primary)));
}

async function pending(context: Context): Promise<readonly string[]> {
  const { restartSettings } = await readServerStatus(context);
  return pendingRestartOf(restartSettings ?? [], context.parameters.options).pendingRestart ?? [];
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, timeout: 2000 });
    const end = (result: boolean) => () => {
      socket.destroy();
      resolve(result);
    };
    socket.once('connect', end(true)).once('error', end(false)).once('timeout', end(true));
  });
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw new AgentError(problem);
}
