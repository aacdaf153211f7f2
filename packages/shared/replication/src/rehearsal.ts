import { formatAge } from '@holdfast/model';
import { runsReplacedProgram } from './fitness.ts';
import { dataLeftBehind } from './local-data.ts';
import type { CopyReport, Obstacle } from './replica-report.ts';

/** An obstacle, with the node on which it must be removed. */
export interface NodeObstacle extends Obstacle {
  readonly node: string;
}

/** What would go wrong if a node of a database were lost now, apart from the positions that `chooseCopy` judges. */
export interface Rehearsal {
  readonly obstacles: readonly NodeObstacle[];
  /** Returns what would keep a node's replica from taking over after the loss of the primary. */
  toPromote(node: string): NodeObstacle[];
  /** Returns what would keep a node from getting a new copy of the data. */
  toRebuild(node: string): NodeObstacle[];
}

const MEGABYTE = 1_000_000;
const CONSEQUENCES: Readonly<Record<Obstacle['prevents'], string>> = {
  commits: 'commits do not complete',
  failover: 'no replica could take over',
  switchover: 'a switchover would have to wait',
  promotion: 'this instance could not be promoted',
  rebuild: 'this instance could not be rebuilt',
  copy: 'no replica could be built',
  space: 'this instance could not be rebuilt beside its old data',
  service: 'this instance cannot serve the database',
};

/**
 * Rule 23: says whether a promotion and a rebuild would succeed now. The status, the forecast, `db check` and the
 * agents all ask this function.
 */
export function rehearse(reports: readonly CopyReport[]): Rehearsal {
  const primary = reports.find(({ role }) => role === 'primary');
  const obstacles = reports.flatMap((report) =>
    [...(report.obstacles ?? []), ...mismatches(report, primary), ...refusals(report, reports)].map(
      (each) => ({
        ...each,
        node: report.node,
      }),
    ),
  );
  const select = (own: readonly Obstacle['prevents'][], common: Obstacle['prevents']) => (name: string) =>
    obstacles.filter(
      ({ prevents, node }) => prevents === common || (own.includes(prevents) && node === name),
    );
  return {
    obstacles,
    toPromote: select(['promotion', 'service'], 'failover'),
    toRebuild: select(['rebuild', 'space'], 'copy'),
  };
}

/** A replica must admit the other instances, which would follow it, and must itself be admitted by the primary. */
function refusals(report: CopyReport, reports: readonly CopyReport[]): Obstacle[] {
  if (report.role !== 'replica') return [];
  const refusal = ({ refusedBy = [] }: CopyReport, server: CopyReport) =>
    refusedBy.find(({ node }) => node === server.node)?.reason;
  const found: Obstacle[] = [];
  const client = report.neverPromoted
    ? undefined
    : reports.find((each) => refusal(each, report) !== undefined);
  if (client)
    found.push({
      prevents: 'promotion',
      reason: `${client.node} cannot connect to it: ${refusal(client, report)}`,
    });
  const primary = reports.find((each) => each.role === 'primary' && refusal(report, each) !== undefined);
  if (primary)
    found.push({
      prevents: 'rebuild',
      reason: `it cannot connect to ${primary.node}: ${refusal(report, primary)}`,
    });
  return found;
}

/** Compares an instance with the data that it would copy. The primary would copy its own data from its successor. */
function mismatches(report: CopyReport, primary: CopyReport | undefined): Obstacle[] {
  const { role, series, freeBytes = Number.POSITIVE_INFINITY } = report;
  const found: Obstacle[] = [];
  if (series !== undefined && primary?.series !== undefined && series !== primary.series) {
    const reason = `it has version ${series}, and the primary ${primary.series}: install the same on all nodes`;
    found.push({ prevents: 'rebuild', reason });
  }
  const neededBytes = primary?.dataBytes ?? report.dataBytes ?? 0;
  // A copy that is in progress has already taken a part of its space.
  if (role !== 'building' && freeBytes < neededBytes) {
    const [needed, free] = [Math.ceil(neededBytes / MEGABYTE), Math.floor(freeBytes / MEGABYTE)];
    const reason = `a new copy of the data needs ${needed} MB, and ${free} MB are free: add disk space, or remove the old data first`;
    found.push({ prevents: 'space', reason });
  }
  return found;
}

/** Returns the obstacles that need an operator now. A large transaction and a lack of spare space do not. */
export function lastingObstacles(reports: readonly CopyReport[]): NodeObstacle[] {
  return rehearse(reports).obstacles.filter(
    ({ prevents }) => prevents !== 'switchover' && prevents !== 'space',
  );
}

/** Returns the problems of an instance that prevent no step for certain. */
export function replicaWarnings(report: CopyReport, reports: readonly CopyReport[]): string[] {
  const { accessRules: own, neverPromoted, warnings = [] } = report;
  const primary = reports.find(({ role }) => role === 'primary');
  const wanted = primary?.accessRules;
  const differs = own !== undefined && wanted !== undefined && own !== wanted && !neverPromoted;
  const access = 'its rules for client access differ from those of the primary: copy them before a failover';
  const isCandidate = report.role === 'replica' && report.upstream !== undefined && !neverPromoted;
  const settings = dataLeftBehind(primary?.localData, report.localData)
    .filter(({ kind }) => isCandidate && kind === 'settings')
    .map(({ name }) => name);
  const lacks = `it lacks the primary's settings from ALTER SYSTEM or SET PERSIST (${settings.join(', ')}): give every node the same`;
  const restart = report.replicaSet ? 'restart one member at a time' : 'run holdfast db restart';
  const replaced = `the server still runs a program that has been replaced: ${restart}`;
  return [
    ...warnings,
    ...backupWarnings(report),
    ...(runsReplacedProgram(report) ? [replaced] : []),
    ...(differs ? [access] : []),
    ...(settings.length > 0 ? [lacks] : []),
  ];
}

function backupWarnings({ atMs, lastBackupAtMs, backupDueAtMs }: CopyReport): string[] {
  if (backupDueAtMs === undefined || atMs < backupDueAtMs) return [];
  if (backupDueAtMs === 0) return ['pgBackRest has no backup of this database: run holdfast db backup'];
  if (lastBackupAtMs === undefined) return ['pgBackRest cannot list the backups: check its repository'];
  return [`the last backup is ${formatAge(atMs - lastBackupAtMs)} old: check the job that takes the backups`];
}

/** Describes an obstacle together with its consequence. */
export function obstacleText({ prevents, reason }: Obstacle): string {
  return `${CONSEQUENCES[prevents]}, because ${reason}`;
}
