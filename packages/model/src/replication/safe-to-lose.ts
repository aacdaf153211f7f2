import { type ChosenCopy, type CopyChoice, chooseCopy } from './choose-copy.ts';
import type { CopyReport } from './copy-report.ts';
import { compareData } from './data-position.ts';
import type { ReplicationRecord } from './replication-record.ts';

/** A replica whose last report is older than this may be in any state. Milliseconds. */
const SILENT_MS = 120_000;

/** True if a report is too old to count. Agents that keep no record give no time. */
export function isSilent({ atMs }: CopyReport, nowMs: number): boolean {
  return atMs > 0 && nowMs - atMs > SILENT_MS;
}

/**
 * Rule 23: the choice that the agents would make if the primary were lost now. It is `chooseCopy` itself, so the status
 * never promises a failover that a promotion would refuse. Undefined: there is no primary.
 */
export function choiceWithoutPrimary(
  record: ReplicationRecord | undefined,
  reports: readonly CopyReport[],
  nowMs: number,
  acceptsLoss: CopyChoice['acceptsLoss'] = false,
): ChosenCopy | undefined {
  const primary = reports.find(({ role, node }) => role === 'primary' && node === record?.primary);
  if (!record || !primary) return undefined;
  // As if each replica repeated its report after replication had stopped.
  const cut = reports
    .filter((each) => each !== primary && !isSilent(each, nowMs))
    .map((each) => ({ ...each, cutAt: record.revision }))
    .map((each) => (hasEndedSession(each, record) ? { ...each, incomplete: true as const } : each));
  return chooseCopy({ record, reports: cut, expected: [], acceptsLoss });
}

/** A promotion restarts replication on every replica, which ends the session of each report made before it. */
function hasEndedSession({ session, position = {} }: CopyReport, { since }: ReplicationRecord): boolean {
  return session !== undefined && since !== undefined && compareData(position, since) === 'behind';
}

/**
 * The nodes of which any one can be lost without losing an acknowledged commit or the ability to write.
 * @param unmonitored nodes whose reports may be out of date, and whose agents would not react to a loss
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
  return choice.kind === 'chosen' && !isSilent(primary, nowMs) ? [primary.node, ...others] : others;
}

/**
 * True if commits would wait for replicas that are not there, once the `lost` nodes are gone. Only
 * `synchronous=strict` has them wait. Without a primary nothing is said, as its absence is reported elsewhere.
 * @param parameter the value of a parameter of the database resource
 */
export function blocksCommits(
  parameter: (name: string) => string | undefined,
  reports: readonly CopyReport[],
  nowMs: number,
  lost: readonly string[] = [],
): boolean {
  const primary = reports.find(({ role }) => role === 'primary');
  if (!primary || parameter('synchronous') !== 'strict') return false;
  const healthy = reports.filter(
    (each) => each.role === 'replica' && !lost.includes(each.node) && !replicaProblem(each, nowMs),
  );
  // One of the replicas replaces a lost primary.
  const replicas = healthy.length - (lost.includes(primary.node) ? 1 : 0);
  return replicas < (Number(parameter('confirmations')) || 1);
}

/** Why a database instance needs attention; undefined if it does not. */
export function replicaProblem(report: CopyReport, nowMs: number): string | undefined {
  if (report.trouble !== undefined) return report.trouble;
  if (report.stalled) return 'it does not apply the changes that it receives';
  if (report.incomplete) return 'it has not caught up with a primary since its replication was restarted';
  return isSilent(report, nowMs) ? 'it has not reported for more than two minutes' : undefined;
}
