import { existsSync, lchownSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AgentError, ReplicationBoard, SupervisedProcess, unlessAbsent } from '@holdfast/agent-sdk';
import { dataPositionToText, type StagedData } from '@holdfast/replication';
import { syncDirectorySync } from '@holdfast/store/files';
import { diskFullReason, freeBytes, hasAmpleSpace } from '../../shared/database/disk-space.ts';
import { writeServerFile } from '../../shared/database/peers.ts';
import { allGroups, identityOf, lastLine, runAsServerUser } from '../../shared/database/server-programs.ts';
import { siblingPath } from '../../shared/database/set-aside.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { signalAll } from '../../shared/processes/server-processes.ts';
import { COPY_MS, isMountPoint, readControl, shutdownId } from './data-files.ts';
import { type Context, withParameters } from './parameters.ts';
import { tablespaceLocations } from './tablespaces.ts';
import { parseLsn, walPosition } from './wal-position.ts';

/*
 * A restore or an upgrade builds the next data directory in a work directory beside its destination, and renames the
 * finished one to the staged directory. Both are disposable until the replication record names the staged data.
 */

/** The file in which a data directory keeps its `Origin`. */
const ORIGIN = 'holdfast-origin';
/** The subdirectories of the work directory in which a server may run. */
const PARTS = ['new', 'old'] as const;
/** The part of a copy's size that is added for its WAL, and for what the database writes meanwhile. */
const SPACE_MARGIN = 0.2;
const SPACE_CHECK_MS = 500;

/** What staged data has taken the place of. */
export interface Origin {
  /** The data has not run since it was staged as long as this is its last shutdown. */
  readonly shutdown: string;
  readonly previousSystem: string;
  readonly previousTimeline: number;
}

export function readOrigin(directory: string): Origin | undefined {
  const text = unlessAbsent(() => readFileSync(join(directory, ORIGIN), 'utf8'));
  return text === undefined ? undefined : JSON.parse(text);
}

export function stagedDirectory({ parameters }: Context): string {
  return siblingPath(parameters.pgdata, 'holdfast-staged');
}

/** Returns why no other data in a directory can follow this instance's. */
export function stagingProblem(
  { parameters: { pgdata } }: Context,
  destination = pgdata,
): string | undefined {
  if (existsSync(destination) && isMountPoint(destination))
    return `${destination} is a mount point, so no directory can take its place: use a directory inside the mount`;
  const [location] = tablespaceLocations(pgdata);
  return location && `the database has a tablespace in ${location}, which the command cannot copy`;
}

/** Returns why there is no room for a copy of this size beside the data directory. */
export function spaceProblem(context: Context, bytes: number): string | undefined {
  let directory = dirname(stagedDirectory(context));
  while (!existsSync(directory)) directory = dirname(directory);
  const missing = bytes * (1 + SPACE_MARGIN) - freeBytes(directory);
  if (missing <= 0) return diskFullReason(directory);
  return `${directory} has no room for a second copy of the data: ${Math.ceil(missing / 1e6)} MB are missing`;
}

/** Measures a directory. @throws AgentError */
export async function directoryBytes(context: Context, directory: string): Promise<number> {
  // du fails at a file that the server has just deleted, and still prints the total.
  const result = await context.run('du', ['-sk', '--exclude=pg_wal', `${directory}/`], {
    timeoutMs: COPY_MS,
  });
  if (!/^\d+\s/.test(result.stdout)) throw new AgentError(`cannot measure ${directory}: ${lastLine(result)}`);
  return Number.parseInt(result.stdout, 10) * 1024;
}

/** Deletes the remains of earlier jobs. @throws AgentError if the cluster is waiting for the staged data */
export async function discardStaging(context: Context): Promise<void> {
  const staged = stagedDirectory(context);
  const shutdown = readOrigin(staged)?.shutdown;
  if (shutdown !== undefined && (await new ReplicationBoard(context).readRecord())?.shutdown === shutdown)
    throw new AgentError(`${staged} is about to become the database`);
  await removeWork(context);
  if (!existsSync(staged)) return;
  // No part of the staged directory may remain under its name.
  renameSync(staged, workDirectory(context));
  await removeWork(context);
}

/**
 * Runs a task in an empty work directory, which is deleted afterwards. The task is abandoned before it fills the disk,
 * which the running server may share. @throws AgentError
 */
export async function inWorkDirectory<Result>(
  context: Context,
  task: (work: string) => Promise<Result>,
): Promise<Result> {
  const work = workDirectory(context);
  await discardStaging(context);
  await makeServerDirectory(context, work);
  const full = Promise.withResolvers<never>();
  const timer = setInterval(() => {
    if (!hasAmpleSpace(work)) full.reject(new AgentError(`the file system of ${work} is nearly full`));
  }, SPACE_CHECK_MS);
  try {
    return await Promise.race([task(work), full.promise]);
  } finally {
    clearInterval(timer);
    killChildren(context);
    await removeWork(context);
  }
}

/**
 * Makes the cleanly stopped data of `built` durable, and offers it in place of that of `context`. @throws AgentError
 */
export async function stage(
  context: Context,
  built: Context,
  previous: Omit<Origin, 'shutdown'>,
): Promise<StagedData> {
  const { pgdata } = built.parameters;
  const control = await readControl(built);
  const position = walPosition(pgdata, control, parseLsn(control.checkpoint));
  if (control.state !== 'shut down' || !position)
    throw new AgentError('the new data was not shut down cleanly');
  const shutdown = shutdownId(control);
  writeServerFile(pgdata, ORIGIN, JSON.stringify({ ...previous, shutdown } satisfies Origin));
  const synced = await runAsServerUser(built, 'initdb', ['--sync-only', '-D', pgdata], COPY_MS);
  if (synced.code !== 0) throw new AgentError(`cannot write the new data to disk: ${lastLine(synced)}`);
  renameSync(pgdata, stagedDirectory(context));
  syncDirectorySync(dirname(stagedDirectory(context)));
  return {
    shutdown,
    position: dataPositionToText(position),
    system: control.system,
    timeline: control.timeline,
  };
}

/** Creates a directory, and any missing parent, for the server's user. */
export async function makeServerDirectory(context: Context, path: string, mode = 0o700): Promise<void> {
  if (existsSync(path)) return;
  await makeServerDirectory(context, dirname(path), 0o755);
  const { uid, gid } = await identityOf(context);
  mkdirSync(path, { mode });
  if (uid !== undefined) lchownSync(path, uid, gid ?? -1);
}

/** Copies files as the server's user, so that a link among them gives no access to others. @throws AgentError */
export async function copyAsServer(context: Context, args: readonly string[]): Promise<void> {
  const identity = { ...(await identityOf(context)), ...(await allGroups(context)) };
  const options = ['--recursive', '--dereference', '--preserve=mode', '--reflink=auto'];
  const result = await context.run('cp', [...options, ...args], {
    ...identity,
    cwd: '/',
    timeoutMs: COPY_MS,
  });
  if (result.code !== 0) throw new AgentError(lastLine(result) || 'cp was killed');
}

function workDirectory({ parameters }: Context): string {
  return siblingPath(parameters.pgdata, 'holdfast-work');
}

/** An abandoned task may still be writing. */
function killChildren({ environment }: Context): void {
  const pidFile = environment.HOLDFAST_PID_FILE;
  if (pidFile) signalAll(new SupervisedProcess({ pidFile }).strays(), 'SIGKILL');
}

async function removeWork(context: Context): Promise<void> {
  const work = workDirectory(context);
  for (const pgdata of PARTS.map((part) => join(work, part)).filter(existsSync))
    await stopPostgres(withParameters(context, { pgdata }), 10_000);
  rmSync(work, { recursive: true, force: true, maxRetries: 5 });
}
