import type { CopyReport } from './replica-report.ts';

/** The entry of `pendingRestart` of a server whose program has been replaced since its start, as by a package upgrade. */
export const REPLACED_PROGRAM = 'installed program';

export function runsReplacedProgram({ pendingRestart = [] }: Pick<CopyReport, 'pendingRestart'>): boolean {
  return pendingRestart.includes(REPLACED_PROGRAM);
}

/** Returns why an instance cannot serve the database to its clients, although it has the data. */
export function unfitReasons({ obstacles = [] }: Pick<CopyReport, 'obstacles'>): string[] {
  return obstacles.flatMap(({ prevents, reason }) => (prevents === 'service' ? reason : []));
}
