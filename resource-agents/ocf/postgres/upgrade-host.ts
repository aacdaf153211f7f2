import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { isExecutable } from '@holdfast/executor/host';
import type { NodeVersions, UpgradeSurvey } from '@holdfast/replication';
import { replaceFileSync } from '@holdfast/store/files';
import { directoryState, isBeingCreated } from '../../shared/database/new-database.ts';
import { replacedProgram } from '../../shared/database/replaced-program.ts';
import { configurationFile } from '../../shared/database/server-paths.ts';
import {
  allGroups,
  identityOf,
  programDirectory,
  versionDirectories,
  versionOf,
} from '../../shared/database/server-programs.ts';
import { setAside, setAsideProblem } from '../../shared/database/set-aside.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { mainFile, settingsIn } from './configuration-files.ts';
import { readControl, shutdownId } from './data-files.ts';
import { isUnused, startFile, takeFromSystemd } from './packaged-cluster.ts';
import { argumentOf, type Context, withParameters } from './parameters.ts';
import { missingLibrary } from './setting-checks.ts';
import {
  copyAsServer,
  makeServerDirectory,
  readOrigin,
  spaceProblem,
  stagingProblem,
} from './staged-data.ts';
import { configuredValue } from './start-server.ts';

/* The part of a major upgrade that every node does: the new version's programs, data directory and configuration. */

const PROGRAMS = ['postgres', 'initdb', 'pg_upgrade', 'pg_dump', 'pg_basebackup', 'vacuumdb'];

export async function versions(context: Context): Promise<NodeVersions> {
  const { pgdata } = context.parameters;
  const newest = versionDirectories(undefined).find((each) => isExecutable(join(each, 'postgres')));
  return {
    present: versionOf(pgdata),
    newest: newest && (await versionIn(context, newest))?.split('.')[0],
    installed: await versionIn(context, programDirectory(context)),
    isReplaced: replacedProgram(postmasterPid(pgdata)) !== undefined,
  };
}

/** Returns the context of the new version, from the arguments `series`, `programs` and `target`. @throws AgentError */
export function targetOf(context: Context): Context {
  const { pgdata, bindir, config } = context.parameters;
  const series = argumentOf(context, 'series');
  if (config !== undefined)
    throw new AgentError('the parameter config is set, so the configuration cannot be carried over');
  if (bindir !== undefined && !argumentOf(context, 'programs'))
    throw new AgentError('the parameter bindir is set, so give the new one with --bindir');
  const programs =
    argumentOf(context, 'programs') ||
    versionDirectories(series).find((each) => isExecutable(join(each, 'postgres')));
  if (programs === undefined) throw new AgentError(`PostgreSQL ${series} is not installed`);
  const parts = resolve(pgdata).split(sep);
  const at = parts.lastIndexOf(versionOf(pgdata) ?? sep);
  const directory =
    argumentOf(context, 'target') ||
    (at < 0 ? `${resolve(pgdata)}-${series}` : parts.with(at, series).join(sep));
  if (`${directory}/`.startsWith(`${resolve(pgdata)}/`))
    throw new AgentError(`${directory} lies in the present data directory`);
  return withParameters(context, { pgdata: directory, bindir: programs });
}

/** Checks that this node can run the new version with its settings and the argument `libraries`. @throws AgentError */
export async function surveyUpgrade(context: Context): Promise<UpgradeSurvey> {
  const target = targetOf(context);
  const series = argumentOf(context, 'series');
  const programs = programDirectory(target);
  const absent = PROGRAMS.find((name) => !isExecutable(join(programs, name)));
  if (absent !== undefined) throw new AgentError(`${absent} is missing from ${programs}: install it`);
  if ((await versionIn(context, programs))?.split('.')[0] !== series)
    throw new AgentError(`${programs} does not have PostgreSQL ${series}`);
  await configuredValue(withParameters(context, { bindir: programs }), 'port').catch(({ message }: Error) => {
    throw new AgentError(`PostgreSQL ${series} refuses the settings: ${message}`);
  });
  const library = missingLibrary(target, 'libraries', argumentOf(context, 'libraries'));
  const problem =
    (library && `the library ${library} is not installed for PostgreSQL ${series}`) ??
    stagingProblem(context, target.parameters.pgdata) ??
    (await occupationProblem(context, target)) ??
    spaceProblem(target, Number(argumentOf(context, 'bytes')));
  if (problem !== undefined) throw new AgentError(problem);
  return { directory: target.parameters.pgdata };
}

/**
 * Leaves an empty data directory for the new version, and on Debian its configuration. The present server is not
 * affected. Returns where the data that was there has gone. @throws AgentError
 */
export async function prepareUpgrade(context: Context): Promise<string | undefined> {
  const target = targetOf(context);
  const { pgdata } = target.parameters;
  const problem = await occupationProblem(context, target);
  if (problem !== undefined) throw new AgentError(problem);
  await takeFromSystemd(target);
  const aside = directoryState(pgdata) === 'empty' ? undefined : setAside(pgdata);
  await makeServerDirectory(context, pgdata);
  const directory = debianDirectory(context);
  if (directory !== undefined) await copyConfiguration(context, pgdata, directory);
  return aside;
}

/** Returns why the new version's directories belong to something else. */
async function occupationProblem(context: Context, target: Context): Promise<string | undefined> {
  const { pgdata } = target.parameters;
  const directory = debianDirectory(context);
  const wanted = directory && join(directory, 'postgresql.conf');
  const other = wanted && new Map(settingsIn(wanted)).get('data_directory');
  if (other && other !== pgdata) return `${wanted} belongs to the data in ${other}`;
  const found = configurationFile(target);
  if (found !== undefined && found !== wanted)
    return `${pgdata} belongs to ${found}: choose another --directory`;
  const state = directoryState(pgdata);
  if (state === 'empty') return undefined;
  // An upgrade that has returned to the former version can leave its data here, which has never served.
  const isDisposable =
    isBeingCreated(pgdata) ||
    (state === 'database' &&
      (readOrigin(pgdata)?.shutdown === shutdownId(await readControl(target)) || (await isUnused(target))));
  return isDisposable ? setAsideProblem(pgdata) : `${pgdata} holds data: choose another --directory`;
}

/** Returns the directory in which Debian expects the new version's configuration, if it has the present one's. */
function debianDirectory(context: Context): string | undefined {
  const [name] = startFile(context)?.split(sep).slice(-2) ?? [];
  return name && join('/etc/postgresql', argumentOf(context, 'series'), name);
}

/** A file that the package has made is kept with a numbered suffix. */
async function copyConfiguration(context: Context, pgdata: string, directory: string): Promise<void> {
  const present = dirname(mainFile(context));
  const [from = [], to = []] = [present, directory].map((each) => each.split(sep).slice(-2));
  const renamed = new Map([
    [resolve(context.parameters.pgdata), pgdata],
    [from.join('/'), to.join('/')],
    [from.join('-'), to.join('-')],
  ]);
  const pattern = new RegExp(
    `(${[...renamed.keys()].map((each) => RegExp.escape(each)).join('|')})(?![\\w-])`,
    'g',
  );
  // Until its paths are replaced, the copy must not lie where it would be taken for that of the present data.
  const draft = join('/etc/postgresql', `.holdfast-${to.join('-')}`);
  rmSync(draft, { recursive: true, force: true });
  await copyAsServer(context, ['-T', present, draft]);
  const main = join(draft, 'postgresql.conf');
  const text = readFileSync(main, 'utf8').replace(pattern, (found) => renamed.get(found) ?? found);
  replaceFileSync(main, text, { mode: statSync(main).mode & 0o777, owner: statSync(draft) });
  await makeServerDirectory(context, dirname(directory), 0o755);
  await copyAsServer(context, ['--backup=numbered', '-T', draft, directory]);
  rmSync(draft, { recursive: true });
  await context.runChecked('sync', ['--file-system', directory]);
  // The agent writes to the package's log file only if that exists.
  const identity = { ...(await identityOf(context)), ...(await allGroups(context)) };
  const log = `/var/log/postgresql/postgresql-${to.join('-')}.log`;
  if (!existsSync(log)) await context.run('install', ['-m', '640', '/dev/null', log], identity);
}

async function versionIn(context: Context, programs: string): Promise<string | undefined> {
  const options = { ...(await identityOf(context)), cwd: '/' };
  return /\) ([\d.]+)/.exec(
    (await context.run(join(programs, 'postgres'), ['--version'], options)).stdout,
  )?.[1];
}
