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
};

/**
 * Rule 23: says whether a promotion and a rebuild would succeed now. The status, the forecast, `db check` and the
 * agents all ask this function.
 */
export function rehearse(reports: readonly CopyReport[]): Rehearsal {
  const primary = reports.find(({ role }) => role === 'primary');
  const obstacles = reports.flatMap((report) =>
    [...(report.obstacles ?? []), ...mismatches(report, primary)].map((each) => ({
      ...each,
      node: report.node,
    })),
  );
  const select = (own: Obstacle['prevents'], common: Obstacle['prevents']) => (name: string) =>
    obstacles.filter(({ prevents, node }) => prevents === common || (prevents === own && node === name));
  return { obstacles, toPromote: select('promotion', 'failover'), toRebuild: select('rebuild', 'copy') };
}

/** Compares an instance with the data that it would copy. The primary would copy its own data from its successor. */
function mismatches(report: CopyReport, primary: CopyReport | undefined): Obstacle[] {
  const { role, series, freeBytes = Number.POSITIVE_INFINITY } = report;
  const reasons: string[] = [];
  if (series !== undefined && primary?.series !== undefined && series !== primary.series)
    reasons.push(
      `it has version ${series}, and the primary ${primary.series}: install the same on all nodes`,
    );
  const neededBytes = primary?.dataBytes ?? report.dataBytes ?? 0;
  // A copy that is in progress has already taken a part of its space.
  if (role !== 'building' && freeBytes < neededBytes) {
    const [needed, free] = [Math.ceil(neededBytes / MEGABYTE), Math.floor(freeBytes / MEGABYTE)];
    reasons.push(`a new copy of the data needs ${needed} MB, and ${free} MB are free: add disk space`);
  }
  return reasons.map((reason) => ({ prevents: 'rebuild', reason }));
}

/** Returns the obstacles that need an operator. A large transaction, which only delays a switchover, does not. */
export function lastingObstacles(reports: readonly CopyReport[]): NodeObstacle[] {
  return rehearse(reports).obstacles.filter(({ prevents }) => prevents !== 'switchover');
}

/** Describes an obstacle together with its consequence. */
export function obstacleText({ prevents, reason }: Obstacle): string {
  return `${CONSEQUENCES[prevents]}, because ${reason}`;
}
