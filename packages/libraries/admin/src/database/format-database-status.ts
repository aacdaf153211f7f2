import { formatAge } from '@holdfast/model';
import {
  type CopyReport,
  isStaleReport,
  obstacleText,
  oneDiskCommand,
  type PromotionNote,
  type ReplicaSetState,
  rehearse,
  replicaProblem,
  replicaWarnings,
} from '@holdfast/replication';
import { formatTable } from '@holdfast/text';
import type { Paint } from '../status/terminal-colours.ts';
import type { DatabaseView } from './read-databases.ts';

const UNITS = ['KB', 'MB', 'GB', 'TB'] as const;

/** Formats a database's status: its instances, the nodes that are safe to lose, and data lost in promotions. */
export function formatDatabase(database: DatabaseView, nowMs: number, paint: Paint): string[] {
  const { id, copies, record, replicaSet, unmonitored } = database;
  const rows = copies.map((report) => rowOf(report, nowMs));
  const safe = database.safeToLose;
  const { count = 0, among = [] } = record?.acknowledgement ?? {};
  const demand = database.blocked
    ? paint.bad('commits are blocked until more replicas are healthy')
    : record?.hasHadReplica === false && count === 0
      ? paint.bad('one copy; commits do not wait until the first replica follows')
      : syncRequirementText(count, among);
  const { obstacles } = rehearse(copies);
  const cramped = obstacles.filter(({ prevents }) => prevents === 'space');
  const alarm = (node: string, text: string) => `  ${paint.bad(`! ${node}: ${text}`)}`;
  return [
    `${paint.bold(id)}:${record ? ` ${demand}` : ''}${replicaSet ? ` ${votesText(replicaSet)}` : ''}`,
    ...formatTable(rows).map((line) => `  ${line}`),
    ...(replicaSet?.problems ?? []).map((problem) => `  ${paint.bad(problem)}`),
    ...obstacles
      .filter((each) => !cramped.includes(each))
      .map((each) => alarm(each.node, obstacleText(each))),
    ...copies.flatMap((each) => replicaWarnings(each, copies).map((text) => alarm(each.node, text))),
    ...(database.blocked ? [`  to continue on one disk: holdfast ${oneDiskCommand(id).join(' ')}`] : []),
    ...(unmonitored
      ? [`  in maintenance mode on ${unmonitored.join(', ')}: this status may be out of date`]
      : []),
    `  safe to lose: ${safe.length > 1 ? 'any one of ' : ''}${safe.join(', ') || paint.bad('none')}`,
    ...copies.flatMap(({ lastBackupAtMs: atMs }) =>
      atMs === undefined ? [] : `  last backup: ${formatAge(nowMs - atMs)} ago`,
    ),
    ...copies.flatMap(({ node, notes = [] }) => notes.map((each) => `  note: ${node}: ${each}`)),
    ...cramped.map((each) => `  note: ${each.node}: ${obstacleText(each)}`),
    ...(record?.promotions ?? []).map((note) => `  ${promotionText(note, copies, nowMs)}`),
  ];
}

function syncRequirementText(count: number, among: readonly string[]): string {
  if (count === 0) return 'commits do not wait for any replica';
  return `commits wait for ${count === among.length ? '' : `${count} of `}${among.join(', ')}`;
}

function votesText({ name, voters, majority, available }: ReplicaSetState): string {
  if (voters === 0) return `replica set ${name}, members unknown`;
  return `replica set ${name}, ${available} of ${voters} voting members healthy, ${majority} needed`;
}

function rowOf(report: CopyReport, nowMs: number): string[] {
  const { node, role, shown, upstream, lag, lagMs, unit, sync, atMs } = report;
  const delay = `${((lagMs ?? 0) / 1000).toFixed(1)} s behind`;
  const delayAlone = lagMs !== undefined ? delay : '';
  const behind = lag === undefined || report.applying ? delayAlone : `${amountText(lag, unit)}, ${delay}`;
  const notes = [
    upstream && role !== 'building' ? `replicating from ${upstream}` : '',
    role === 'building' && upstream ? `copying data from ${upstream}` : '',
    sync === 'waits' ? 'synchronous' : '',
    report.neverPromoted ? 'never promoted' : '',
    report.pendingRestart ? `restart pending (${report.pendingRestart.join(', ')})` : '',
    // The report is evaluated as of its own timestamp, because its age is shown separately.
    replicaProblem(report, atMs) ?? '',
    isStaleReport(report, nowMs) ? `last reported ${formatAge(nowMs - atMs)} ago` : '',
  ];
  return [
    node,
    report.replicaSet?.state ?? role,
    positionText(shown),
    behind,
    notes.filter((each) => each !== '').join('; '),
  ];
}

/** Formats a position for a table. Each UUID in a GTID set of MySQL is cut to its first part. */
export function positionText(shown: string | null | undefined): string {
  return shown?.replace(/(?<=\b[0-9a-f]{8})(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '') ?? '-';
}

function promotionText(
  { node, atMs, lost, keptIn }: PromotionNote,
  reports: readonly CopyReport[],
  nowMs: number,
): string {
  const unit = reports.find((each) => each.unit !== undefined)?.unit;
  const cost =
    lost === undefined
      ? 'data loss unknown until the previous primary returns'
      : `${amountText(lost, unit)} lost`;
  const saved = keptIn === undefined || lost === undefined ? '' : `, saved in ${keptIn}`;
  return `${node} promoted ${formatAge(nowMs - atMs)} ago: ${cost}${saved}`;
}

function amountText(amount: bigint, unit: CopyReport['unit'] = 'bytes'): string {
  if (unit === 'transactions') return `${amount} transaction${amount === 1n ? '' : 's'}`;
  if (amount < 1000n) return `${amount} bytes`;
  const power = Math.min(UNITS.length, Math.floor((String(amount).length - 1) / 3));
  return `${(Number(amount) / 1000 ** power).toFixed(1)} ${UNITS[power - 1]}`;
}
