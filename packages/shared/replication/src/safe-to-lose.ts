import { compareData } from './data-position.ts';
import { type ChosenCopy, type CopyChoice, chooseCopy } from './promotion-choice.ts';
import { rehearse } from './rehearsal.ts';
import type { CopyReport } from './replica-report.ts';
import type { ReplicationRecord } from './replication-record.ts';
import { synchronousMode } from './synchronous-mode.ts';

/** A report older than this many milliseconds is stale: the replica may be in any state. */
const STALE_REPORT_MS = 120_000;

/** Returns whether a report is too old to count. Agents without a record send no timestamp and are never stale. */
export function isStaleReport({ atMs }: CopyReport, nowMs: number): boolean {
  return atMs > 0 && nowMs - atMs > STALE_REPORT_MS;
}

/**
 * Rule 23: returns the choice that the agents would make if the primary failed now, or undefined if there is no
 * primary. Calls `chooseCopy` itself, so the status never promises a failover that a promotion would refuse.
 */
export function choiceWithoutPrimary(
  record: ReplicationRecord | undefined,
  reports: readonly CopyReport[],
  nowMs: number,
  acceptsLoss: CopyChoice['acceptsLoss'] = false,
): ChosenCopy | undefined {
  const primary = reports.find(({ role, node }) => role === 'primary' && node === record?.primary);
  if (!record || !primary) return undefined;
  const { toPromote } = rehearse(reports);
  // Simulate each replica repeating its report after replication has stopped.
  const cut = reports
    .filter((each) => each !== primary && !isStaleReport(each, nowMs))
    .map((each) => ({ ...each, cutAt: record.revision }))
    .map((each) => (toPromote(each.node).length > 0 ? { ...each, stalled: true as const } : each))
    .map((each) => (hasStaleSession(each, record) ? { ...each, incomplete: true as const } : each));
  return chooseCopy({ record, reports: cut, expected: [], acceptsLoss });
}

/** Returns whether a report predates the last promotion, which restarts every replica's replication session. */
function hasStaleSession({ session, position = {} }: CopyReport, { since }: ReplicationRecord): boolean {
  return session !== undefined && since !== undefined && compareData(position, since) === 'behind';
}

/**
 * Returns the nodes of which any one can fail without losing an acknowledged commit or the ability to write.
 * Whether the node could be rebuilt afterwards is a separate question, which `rehearse` answers.
 * @param unmonitored nodes whose reports may be stale, and whose agents would not react to a failure
 */
export function safeToLose(
  record: ReplicationRecord | undefined,
  reports: readonly CopyReport[],
  nowMs: number,
  unmonitored: readonly string[] = [],
): string[] {
  const monitored = reports.filter(({ node }) => !unmonitored.includes(node));
  const choice = choiceWithoutPrimary(record, monitored, nowMs);
  const primary = reports.find(({ node }) => node === record?.primary);
  if (!choice || !primary) return [];
  const others = reports.filter((each) => each !== primary).map(({ node }) => node);
  const canFailOver = choice.kind === 'chosen' && !isStaleReport(primary, nowMs);
  const { obstacles } = rehearse(reports);
  // A primary that does not commit may need any of its replicas.
  const spare = obstacles.some(({ prevents }) => prevents === 'commits') ? [] : others;
  return [...(canFailOver ? [primary.node] : []), ...spare];
}

/**
 * Returns whether commits would block for lack of replicas once the `lost` nodes are gone. Only `synchronous=strict`
 * blocks. Returns false if there is no primary, because that is reported elsewhere.
 * @param parameter returns the value of a parameter of the database resource
 */
export function blocksCommits(
  parameter: (name: string) => string | undefined,
  record: ReplicationRecord | undefined,
  reports: readonly CopyReport[],
  nowMs: number,
  lost: readonly string[] = [],
): boolean {
  const primary = reports.find(({ role }) => role === 'primary');
  if (!primary || synchronousMode(parameter('synchronous'), record) !== 'strict') return false;
  // A replica that is following and synchronous acknowledges commits even if it could not be promoted.
  const acknowledges = (each: CopyReport) =>
    each.sync === 'waits' && each.lagMs !== undefined && each.incomplete && !isStaleReport(each, nowMs);
  // A replica whose only trouble is a risky setting acknowledges commits and can be promoted.
  const isWorking = ({ trouble, ...rest }: CopyReport) =>
    (trouble === undefined || rest.hazards?.includes(trouble)) && !replicaProblem(rest, nowMs);
  const healthy = reports.filter(
    (each) =>
      each.role === 'replica' &&
      !lost.includes(each.node) &&
      (isWorking(each) || (acknowledges(each) && !lost.includes(primary.node))),
  );
  // If the primary is lost, one replica is promoted and no longer counts as a replica.
  const replicas = healthy.length - (lost.includes(primary.node) ? 1 : 0);
  return replicas < (Number(parameter('confirmations')) || 1);
}

/** Returns why a database instance needs attention, or undefined if it is healthy. */
export function replicaProblem(report: CopyReport, nowMs: number): string | undefined {
  if (report.trouble !== undefined) return report.trouble;
  if (report.hasLostCommits) return 'it has commits that the primary lacks';
  if (report.applying) {
    const rest = report.lag === undefined ? '' : `, with ${report.lag} ${report.unit ?? 'bytes'} left`;
    return `it is applying the changes that it has received${rest}`;
  }
  if (report.stalled) return 'it is not applying the changes that it receives';
  if (report.incomplete) return 'it has not caught up with a primary since its replication was restarted';
  return isStaleReport(report, nowMs) ? 'it has not reported for more than two minutes' : undefined;
}
