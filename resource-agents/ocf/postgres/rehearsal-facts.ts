import { existsSync, lstatSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type replication } from '@holdfast/agent-sdk';
import { isExecutable } from '@holdfast/executor/host';
import { freeBytes } from '../../shared/database/disk-space.ts';
import { type Damage, destructionProblem } from '../../shared/database/known-damage.ts';
import { missingFilesReason } from '../../shared/database/missing-files.ts';
import {
  directoryFacts,
  obstaclesTo,
  type RehearsalFacts,
  rebuildProblem,
  recentFacts,
} from '../../shared/database/rehearsal.ts';
import { identityOf, lastLine, programDirectory } from '../../shared/database/server-programs.ts';
import { FOREIGN_ENTRIES } from '../../shared/database/set-aside.ts';
import { type ClusterView, connectionTo } from './cluster-view.ts';
import { isMountPoint, pgdataFullReason } from './data-files.ts';
import { fitnessOf } from './fitness.ts';
import { jobState } from './jobs.ts';
import { lastBackup } from './last-backup.ts';
import { recentLocalData } from './local-data.ts';
import { outsideStandbys } from './outside-standbys.ts';
import { adminRole, type Context } from './parameters.ts';
import { examinePeers, peersOf } from './peer-connections.ts';
import { missingRewindPrivileges, replicationError, tablespacesOfPrimary } from './remote-primary.ts';
import { sha256 } from './roles.ts';
import { monitorQuery, type ServerStatus } from './server-status.ts';
import { text } from './sql-quoting.ts';
import { tablespaceLocations, tablespaceProblem } from './tablespaces.ts';

const NOT_COPIED = /^(pg_wal|pg_replslot|pgsql_tmp.*)$/;
/** The pauses between two examinations of this node, and of its connections to the others, while nothing changes. */
const STEADY_SECONDS = { local: 50, peers: 80, backup: 60 };
/** A digest of the rules that admit clients over TCP. Those for replication are tested with real connections. */
const accessRulesQuery = (context: Context) => `select left(encode(sha256(convert_to(coalesce(string_agg(
    row(type, database, user_name, address, netmask, auth_method)::text, ' ' order by line_number), ''), 'UTF8')), 'hex'), 8)
  from pg_hba_file_rules where type <> 'local' and database <> '{replication}'
    and (user_name <> array[${text(context.parameters.replication_user)}] or address = 'all')
    and user_name <> array[${text(adminRole(context))}]`;

/** A repair must wait for something that happens on another node. The data is unchanged. */
export class PostponedError extends AgentError {}

/** Examines the instance for `inspect`. `status` is undefined if no server responds. */
export async function inspectedFacts(
  context: Context,
  status: ServerStatus | undefined,
): Promise<RehearsalFacts> {
  return withObstacles(await examine(context, status), status ? serverObstacles(context, status, []) : []);
}

/** Returns the facts for a report. The costly ones are those that `rehearseIfDue` has found last. */
export async function monitoredFacts(
  context: Context,
  view: ClusterView,
  status: ServerStatus,
): Promise<RehearsalFacts> {
  const recent = await costlyFacts(context, view, status, true);
  const { obstacles, ...fitness } = fitnessOf(context, view, status);
  return withObstacles({ ...recent, ...fitness }, [
    ...serverObstacles(context, status, view.reports),
    ...obstacles,
  ]);
}

/** Repeats the costly checks that are due. A monitor does this last, so that they delay no report and no failover. */
export function rehearseIfDue(
  context: Context,
  view: ClusterView,
  status: ServerStatus,
): Promise<RehearsalFacts> {
  return costlyFacts(context, view, status, status.recovery && view.primary === undefined);
}

async function costlyFacts(
  context: Context,
  view: ClusterView,
  status: ServerStatus,
  isUrgent: boolean,
): Promise<RehearsalFacts> {
  const path = join(context.runFolder, `postgres-${context.instance}.rehearsal`);
  const { bindir, hosts, conninfo, replication_user: user, hba } = context.parameters;
  const key = JSON.stringify([status.system, bindir, user, sha256(hba).toString('hex')]);
  const peerKey = JSON.stringify([key, hosts, conninfo, view.primary?.node, peersOf(view)]);
  const { archiveCommand, system } = status;
  const backupKey = [
    archiveCommand,
    system,
    context.parameters.backup_schedule,
    jobState(context, 'backup')?.atMs,
  ].join();
  const backups = { path: `${path}-backup`, key: sha256(backupKey).toString('hex'), isUrgent };
  const [backup, local, peers, localData] = await Promise.all([
    status.recovery || archiveCommand === ''
      ? {}
      : recentFacts({ ...backups, steadySeconds: STEADY_SECONDS.backup }, () =>
          lastBackup(context, status, view.own),
        ),
    recentFacts({ path, key, isUrgent, steadySeconds: STEADY_SECONDS.local }, () => examine(context, status)),
    recentFacts({ path: `${path}-peers`, key: peerKey, isUrgent, steadySeconds: STEADY_SECONDS.peers }, () =>
      examinePeers(context, view),
    ),
    recentLocalData(context, status, isUrgent),
  ]);
  return withObstacles(
    { ...backup, ...peers, ...local, ...(localData.length > 0 && { localData }) },
    peers.obstacles ?? [],
  );
}

export function withObstacles(facts: RehearsalFacts, more: readonly replication.Obstacle[]): RehearsalFacts {
  return { ...facts, obstacles: [...(facts.obstacles ?? []), ...more] };
}

/** Must precede every move of the data. @throws AgentError if it must stay, or could not be replaced */
export async function checkRebuild(context: Context, view: ClusterView, damage: Damage): Promise<void> {
  const { board, node, primary, reports } = view;
  const problem =
    rebuildProblem(node, await copyFacts(context, primary?.series), reports) ??
    (primary && (await sourceProblem(context, connectionTo(context, view, primary.node))));
  if (problem !== undefined)
    throw new AgentError(`the data is kept, and the replica is not rebuilt: ${problem}`);
  const obstacle = await destructionProblem(board, { node, damage, step: 'rebuild' });
  if (obstacle !== undefined) throw new PostponedError(`the repair waits, because ${obstacle}`);
}

async function sourceProblem(context: Context, connection: string): Promise<string | undefined> {
  const refusal = await replicationError(context, connection);
  if (refusal !== undefined) return refusal;
  // A role that may only replicate cannot list them, but the old data shows all except the newest.
  const own = tablespaceLocations(context.parameters.pgdata);
  const absent = (await tablespacesOfPrimary(context, connection).catch(() => own)).find(
    (each) => !existsSync(each),
  );
  return absent && `the tablespace directory ${absent} is missing: mount its volume, or create it`;
}

/** Adds what the automatic repair needs to what a plain copy does. */
async function examine(context: Context, status: ServerStatus | undefined): Promise<RehearsalFacts> {
  try {
    const privileges =
      status && (await missingRewindPrivileges(context, (sql) => monitorQuery(context, sql)));
    const accessRules = status && (await monitorQuery(context, accessRulesQuery(context)));
    const programs = ['pg_rewind', 'pg_waldump'].map((name) =>
      missingProgram(programDirectory(context), name),
    );
    const facts = { ...(await copyFacts(context)), ...(accessRules && { accessRules }) };
    return withObstacles(facts, obstaclesTo('rebuild', ...programs, privileges));
  } catch (error) {
    return {
      obstacles: obstaclesTo('rebuild', `its requirements cannot be verified: ${(error as Error).message}`),
    };
  }
}

/** @param version the major version of the data to be copied, which selects the programs */
async function copyFacts(context: Context, version?: string): Promise<RehearsalFacts> {
  const { pgdata, create_replica_command: command } = context.parameters;
  const programs = programDirectory(context, '/', version);
  const printed = await context.run(join(programs, 'pg_ctl'), ['--version'], {
    ...(await identityOf(context)),
    cwd: '/',
    timeoutMs: 10_000,
  });
  const series = /\) (\d+)/.exec(printed.stdout)?.[1];
  if (series === undefined) throw new AgentError(`pg_ctl does not print its version: ${lastLine(printed)}`);
  const missing = command ? undefined : missingProgram(programs, 'pg_basebackup');
  return withObstacles({ ...(await volumeFacts(context, pgdata)), series }, obstaclesTo('rebuild', missing));
}

function missingProgram(directory: string, name: string): string | undefined {
  return isExecutable(join(directory, name)) ? undefined : `${name} is missing from ${directory}: install it`;
}

async function volumeFacts(context: Context, pgdata: string): Promise<RehearsalFacts> {
  if (!existsSync(pgdata)) return {};
  const own = await directoryFacts(context, pgdata, NOT_COPIED);
  const tablespaces = tablespaceLocations(pgdata);
  // pg_basebackup also transfers the old data that a mount point contains.
  const others = await Promise.all(
    [...tablespaces, ...FOREIGN_ENTRIES.map((name) => join(pgdata, name))]
      .filter(existsSync)
      .map(async (path) => ({
        path,
        device: statSync(path).dev,
        bytes: (await directoryFacts(context, path, NOT_COPIED)).dataBytes ?? 0,
      })),
  );
  const bytesOn = (device: number) =>
    others.reduce((sum, each) => sum + (each.device === device ? each.bytes : 0), 0);
  const { dev } = statSync(pgdata);
  const wal = join(pgdata, 'pg_wal');
  const isNested = isMountPoint(pgdata) && (lstatSync(wal, { throwIfNoEntry: false })?.dev ?? dev) !== dev;
  const cramped = others
    .filter(({ path, device }) => device !== dev && freeBytes(path) < bytesOn(device))
    .map(({ path }) => `there is no room for a second copy of the tablespace in ${path}: add disk space`);
  const problems = [
    ...tablespaces.map(tablespaceProblem),
    isNested ? `${wal} is a mount point inside another: mount it elsewhere, and link to it` : undefined,
  ];
  return withObstacles(
    own.dataBytes === undefined ? own : { ...own, dataBytes: own.dataBytes + bytesOn(dev) },
    [...obstaclesTo('rebuild', ...problems), ...obstaclesTo('space', ...cramped)],
  );
}

function serverObstacles(
  context: Context,
  status: ServerStatus,
  reports: ClusterView['reports'],
): replication.Obstacle[] {
  const missing = missingFilesReason(context.parameters.pgdata);
  if (status.recovery) return obstaclesTo('promotion', missing ?? pgdataFullReason(context));
  return [
    ...obstaclesTo('failover', ...outsideStandbys(context, status, reports)),
    ...obstaclesTo('copy', missing, unreadableEntry(context)),
  ];
}

/** A base backup fails at a directory that the server cannot read, and a new file system has one. */
function unreadableEntry({
  parameters: { pgdata, create_replica_command: command },
}: Context): string | undefined {
  const path = join(pgdata, 'lost+found');
  const entry = statSync(path, { throwIfNoEntry: false });
  if (command || !entry || entry.uid === statSync(pgdata).uid || (entry.mode & 0o005) === 0o005)
    return undefined;
  return `the server cannot read ${path}: give it the owner of the data directory`;
}
