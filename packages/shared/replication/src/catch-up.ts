import type { CopyReport } from './replica-report.ts';
import { replicaProblem } from './safe-to-lose.ts';

/** Maximum lag of a replica that counts as caught up. In a switchover, the database is down for that long. */
const MAX_LAG_MS = 10_000;

/** Returns why a replica has not caught up with the primary, as the predicate of a sentence, or undefined if it has. */
export function catchUpProblem(
  report: CopyReport,
  primary: string | undefined,
  nowMs: number,
): string | undefined {
  const problem = replicaProblem(report, nowMs);
  if (problem !== undefined) return `is not ready: ${problem}`;
  if (report.role === 'building') return 'is being built';
  if (report.role !== 'replica' || report.upstream !== primary) return 'is not replicating from the primary';
  const { lagMs = 0 } = report;
  // A replica that is never promoted may be delayed on purpose.
  return lagMs > MAX_LAG_MS && !report.neverPromoted ? `is ${Math.round(lagMs / 1000)} s behind` : undefined;
}
