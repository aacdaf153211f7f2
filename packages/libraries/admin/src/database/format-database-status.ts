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

/** A sentence about a database. */
export interface DatabaseLine {
  readonly text: string;
  /** `bad`: something is wrong. `alarm`: likewise, with one instance. */
  readonly tone?: 'bad' | 'alarm';
}

/** The cells of an instance's row. */
export interface InstanceRow {
  readonly node: string;
  readonly role: string;
  readonly position: string | undefined;
  readonly behind: string;
  readonly notes: string;
  readonly isPrimary: boolean;
}

/** What `db status` and the dashboard say about a database, before its layout. */
export interface DatabaseDescription {
  /** What a commit waits for, or the votes of a replica set. The text is empty if neither is known. */
  readonly summary: DatabaseLine;
  readonly instances: readonly InstanceRow[];
  readonly lines: readonly DatabaseLine[];
}

/** Formats a database's status for a terminal. */
export function formatDatabase(database: DatabaseView, nowMs: number, paint: Paint): string[] {
  const { summary, instances, lines } = describeDatabase(database, nowMs);
  const painted = ({ text, tone }: DatabaseLine) =>
    tone === undefined ? text : paint.bad(tone === 'alarm' ? `! ${text}` : text);
  const rows = instances.map(({ node, role, position = '-', behind, notes }) => [
    node,
    role,
    position,
    behind,
    notes,
  ]);
  return [
    `${paint.bold(database.id)}:${summary.text && ` ${painted(summary)}`}`,
    ...[...formatTable(rows), ...lines.map(painted)].map((line) => `  ${line}`),
  ];
}

/** Describes a database: its instances, the nodes that are safe to lose, and data lost in promotions. */
export function describeDatabase(database: DatabaseView, nowMs: number): DatabaseDescription {
  const { id, copies, record, replicaSet, unmonitored, heldUntil, safeToLose: safe } = database;
  const { obstacles } = rehearse(copies);
  const cramped = obstacles.filter(({ prevents }) => prevents === 'space');
  const alarm = (node: string, text: string): DatabaseLine => ({ text: `${node}: ${text}`, tone: 'alarm' });
  const plain = (texts: readonly string[]) => texts.map((text) => ({ text }));
  const lines: DatabaseLine[] = [
    ...(replicaSet?.problems ?? []).map((text) => ({ text, tone: 'bad' as const })),
    ...obstacles
      .filter((each) => !cramped.includes(each))
      .map((each) => alarm(each.node, obstacleText(each))),
    ...copies.flatMap((each) => replicaWarnings(each, copies).map((text) => alarm(each.node, text))),
    ...plain([
      ...(heldUntil ? [`a db command is running or was killed; its constraints expire at ${heldUntil}`] : []),
      ...(database.blocked ? [`to continue on one disk: holdfast ${oneDiskCommand(id).join(' ')}`] : []),
      ...(unmonitored
        ? [`in maintenance mode on ${unmonitored.join(', ')}: this status may be out of date`]
        : []),
    ]),
    safe.length === 0
      ? { text: 'safe to lose: none', tone: 'bad' }
      : { text: `safe to lose: ${safe.length > 1 ? 'any one of ' : ''}${safe.join(', ')}` },
    ...plain([
      ...copies.flatMap(({ lastBackupAtMs: atMs }) =>
        atMs === undefined ? [] : `last backup: ${formatAge(nowMs - atMs)} ago`,
      ),
      ...copies.flatMap(({ node, notes = [] }) => notes.map((each) => `note: ${node}: ${each}`)),
      ...cramped.map((each) => `note: ${each.node}: ${obstacleText(each)}`),
      ...(record?.promotions ?? []).map((note) => promotionText(note, copies, nowMs)),
    ]),
  ];
  return { summary: summaryOf(database), instances: copies.map((each) => rowOf(each, nowMs)), lines };
}

function summaryOf({ record, replicaSet, blocked }: DatabaseView): DatabaseLine {
  if (!record) return { text: replicaSet ? votesText(replicaSet) : '' };
  const { count = 0, among = [] } = record.acknowledgement ?? {};
  if (blocked) return { text: 'commits are blocked until more replicas are healthy', tone: 'bad' };
  if (record.hasHadReplica === false && count === 0)
    return { text: 'one copy; commits do not wait until the first replica follows', tone: 'bad' };
  return { text: syncRequirementText(count, among) };
}

function syncRequirementText(count: number, among: readonly string[]): string {
  if (count === 0) return 'commits do not wait for any replica';
  return `commits wait for ${count === among.length ? '' : `${count} of `}${among.join(', ')}`;
}

function votesText({ name, voters, majority, available }: ReplicaSetState): string {
  if (voters === 0) return `replica set ${name}, members unknown`;
  return `replica set ${name}, ${available} of ${voters} voting members healthy, ${majority} needed`;
}

function rowOf(report: CopyReport, nowMs: number): InstanceRow {
  const { node, role, shown, upstream, lag, lagMs, unit, sync, atMs } = report;
  const behind = [
    lag === undefined || report.applying ? '' : amountText(lag, unit),
    lagMs === undefined ? '' : `${(lagMs / 1000).toFixed(1)} s`,
  ].filter((each) => each !== '');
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
  return {
    node,
    role: report.replicaSet?.state ?? role,
    position: shown ? positionText(shown) : undefined,
    behind: behind.length === 0 ? '' : `${behind.join(', ')} behind`,
    notes: notes.filter((each) => each !== '').join('; '),
    isPrimary: role === 'primary',
  };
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
