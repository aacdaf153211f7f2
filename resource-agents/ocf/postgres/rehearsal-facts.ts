import { existsSync, lstatSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, type replication } from '@holdfast/agent-sdk';
import { isExecutable } from '@holdfast/executor/host';
import { freeBytes } from '../../shared/database/disk-space.ts';
import {
  directoryFacts,
  obstaclesTo,
  type RehearsalFacts,
  rebuildProblem,
  recentFacts,
} from '../../shared/database/rehearsal.ts';
import { lastLine, programDirectory } from '../../shared/database/server-programs.ts';
import { FOREIGN_ENTRIES } from '../../shared/database/set-aside.ts';
import { type ClusterView, connectionTo } from './cluster-view.ts';
import { isMountPoint, pgdataFullReason } from './data-files.ts';
import { outsideStandbys } from './outside-standbys.ts';
import type { Context } from './parameters.ts';
import { missingRewindPrivileges, replicationError } from './remote-primary.ts';
import { query, type ServerStatus } from './server-status.ts';
import { tablespaceLocations, tablespaceProblem } from './tablespaces.ts';

const NOT_COPIED = /^(pg_wal|pg_replslot|pgsql_tmp.*)$/;

/** Examines the instance for `inspect`. `status` is undefined if no server responds. */
export async function inspectedFacts(
  context: Context,
  status: ServerStatus | undefined,
): Promise<RehearsalFacts> {
  return withObstacles(await examine(context, status), status ? serverObstacles(context, status) : []);
}

/** Returns the facts for a monitor's report. The costly ones are not examined in every monitor. */
export async function monitoredFacts(context: Context, status: ServerStatus): Promise<RehearsalFacts> {
  const path = join(context.runFolder, `postgres-${context.instance}.rehearsal`);
  const recent = await recentFacts({ path, key: status.system }, () => examine(context, status));
  return withObstacles(recent, serverObstacles(context, status));
}

export function withObstacles(facts: RehearsalFacts, more: readonly replication.Obstacle[]): RehearsalFacts {
  return { ...facts, obstacles: [...(facts.obstacles ?? []), ...more] };
}

/** Must precede every move of the data. @throws AgentError if no new replica could be built in its place */
export async function checkRebuild(context: Context, view: ClusterView): Promise<void> {
  const { node, primary, reports } = view;
  const problem =
    rebuildProblem(node, await copyFacts(context, primary?.series), reports) ??
    (primary && (await replicationError(context, connectionTo(context, view, primary.node))));
  if (problem !== undefined)
    throw new AgentError(`the data is kept, and the replica is not rebuilt: ${problem}`);
}

/** Adds what the automatic repair needs to what a plain copy does. */
async function examine(context: Context, status: ServerStatus | undefined): Promise<RehearsalFacts> {
  try {
    const privileges = status && (await missingRewindPrivileges(context, (text) => query(context, text)));
    const programs = ['pg_rewind', 'pg_waldump'].map((name) =>
      missingProgram(programDirectory(context), name),
    );
    return withObstacles(await copyFacts(context), obstaclesTo('rebuild', ...programs, privileges));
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
  const printed = await context.run(join(programs, 'pg_ctl'), ['--version'], { timeoutMs: 10_000 });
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
  const problems = [
    ...tablespaces.map(tablespaceProblem),
    ...others
      .filter(({ path, device }) => device !== dev && freeBytes(path) < bytesOn(device))
      .map(({ path }) => `there is no room for a second copy of the tablespace in ${path}: add disk space`),
    isNested ? `${wal} is a mount point inside another: mount it elsewhere, and link to it` : undefined,
  ];
  return withObstacles(
    { ...own, dataBytes: (own.dataBytes ?? 0) + bytesOn(dev) },
    obstaclesTo('rebuild', ...problems),
  );
}

function serverObstacles(context: Context, status: ServerStatus): replication.Obstacle[] {
  if (status.recovery) return obstaclesTo('promotion', pgdataFullReason(context));
  return [
    ...obstaclesTo('failover', ...outsideStandbys(context, status)),
    ...obstaclesTo('copy', unreadableEntry(context)),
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
