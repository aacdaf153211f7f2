import type { CopyReport } from './replica-report.ts';

/** True for a replica that receives changes from a primary. */
export function isStreaming({ role, upstream, unit, lagMs }: CopyReport): boolean {
  // MySQL and MariaDB name their upstream even while they are disconnected, but then know no delay.
  return role === 'replica' && upstream !== undefined && (unit !== 'transactions' || lagMs !== undefined);
}

/** Returns why a replica should get no queries, as the predicate of a sentence, or undefined if it may. */
export function replicaReadProblem(report: CopyReport): string | undefined {
  if (!isStreaming(report)) return 'is not streaming from a primary';
  return report.stalled ? 'is not applying the changes that it receives' : undefined;
}
