import { ReplicationBoard, type replication } from '@holdfast/agent-sdk';
import { versionOf } from '../database/server-programs.ts';
import { lackOfSpaceFor } from './data-care.ts';
import { type Context, hostOf, ownNode } from './parameters.ts';
import { pendingRestartOf } from './pending-restart.ts';
import { isRestorePending } from './restored-replica.ts';
import { listeningOf, positionOf, type ServerFacts } from './server-facts.ts';
import { memberSlotsOnDisk, slotName } from './slot-names.ts';
import { shownPosition } from './wal-position.ts';

/** Positions and lags alone are told at least this far apart. Milliseconds. */
const REPORT_MS = 10_000;
const ESSENTIALS = [
  'role',
  'address',
  'upstream',
  'sync',
  'trouble',
  'cutAt',
  'stalled',
  'incomplete',
  'pendingRestart',
  'primaryFirst',
  'slots',
  'failoverSlots',
] as const;

/** A machine that was lost ends no connection: whoever copies from it would wait for hours. Seconds. */
const KEEPALIVES = { keepalives_idle: '10', keepalives_interval: '5', keepalives_count: '4' } as const;

/** The copies of the database as one of them sees them. */
export interface Copies {
  readonly board: ReplicationBoard;
  readonly node: string;
  readonly record: replication.ReplicationRecord | undefined;
  /** Its own last report. */
  readonly own: replication.CopyReport | undefined;
  /** Those of the others. */
  readonly reports: readonly replication.CopyReport[];
  /** Report of the copy that takes writes, if it is the one that the cluster promoted. */
  readonly primary: replication.CopyReport | undefined;
}

/** Reads what the cluster and the other copies say. @throws AgentError when the cluster cannot be asked */
export async function readCopies(context: Context): Promise<Copies> {
  const board = new ReplicationBoard(context);
  const [node, record, all] = await Promise.all([ownNode(context), board.readRecord(), board.reports()]);
  const reports = all.filter((each) => each.node !== node);
  const primary = reports.find((each) => each.role === 'primary' && each.node === record?.primary);
  return { board, node, record, own: all.find((each) => each.node === node), reports, primary };
}

/** Tells the others how this copy is, if it is news: each report is on the disks of all members a moment later. */
export async function tell(
  { board, own }: Copies,
  report: Omit<replication.CopyReport, 'node'>,
): Promise<void> {
  const isSame = own !== undefined && ESSENTIALS.every((name) => String(own[name]) === String(report[name]));
  if (!isSame || report.atMs - own.atMs >= REPORT_MS) await board.report(report);
}

/** The report of a copy whose server answers. */
export function reportOf(context: Context, facts: ServerFacts): Omit<replication.CopyReport, 'node'> {
  const position = positionOf(context, facts);
  const shown = shownPosition(position);
  const trouble = lackOfSpaceFor(context) ?? (facts.paused ? 'its replay is paused' : undefined);
  const failoverSlots = facts.slots.all.filter(({ failover }) => failover).map(({ name }) => name);
  return {
    role: facts.recovery ? 'replica' : 'primary',
    ...(position ? { position } : {}),
    ...(shown === undefined ? {} : { shown }),
    ...(context.nodeName === undefined ? {} : { address: addressOf(context, context.nodeName) }),
    atMs: Date.now(),
    ...(facts.paused ? { stalled: true } : {}),
    ...(isRestorePending(context) ? { incomplete: true } : {}),
    ...slotsOf(context),
    ...(failoverSlots.length > 0 && !facts.recovery ? { failoverSlots: failoverSlots.sort() } : {}),
    ...pendingRestartOf(facts.restartSettings ?? [], context.parameters.options),
    ...(trouble === undefined ? {} : { trouble }),
  };
}

/** The part of a report that tells the other members whether this server has a slot for them. */
export function slotsOf(context: Context): Pick<replication.CopyReport, 'slots'> {
  const slots = memberSlotsOnDisk(context);
  return slots.length > 0 ? { slots } : {};
}

/** The settings with which this standby streams from another node. Naming a slot that is missing would stop it. */
export function streamSettings(
  context: Context,
  copies: Copies,
  node: string,
): { readonly primary_conninfo: string; readonly primary_slot_name: string } {
  const slot = slotName(copies.node);
  const hasSlot = copies.reports.find((each) => each.node === node)?.slots?.includes(slot);
  // The synchronization of logical slots connects to a database.
  const database = Number(versionOf(context.parameters.pgdata)) >= 17 ? 'dbname=postgres ' : '';
  return {
    primary_conninfo: `${database}${connectionTo(context, copies, node)}`,
    primary_slot_name: hasSlot ? slot : '',
  };
}

/** Name by which the primary knows a standby: no other one, wherever it is, may have it. */
export function standbyName({ instance }: Context, node: string): string {
  return `${instance.replace(/:\d+$/, '')}@${node}`;
}

/** The machine behind such a name. Undefined: a standby that is not ours. */
export function nodeOfStandby(context: Context, name: string): string | undefined {
  const own = standbyName(context, '');
  return name.startsWith(own) ? name.slice(own.length) : undefined;
}

/** Connection string to another machine's server: where that says it listens, else on the same port as this one. */
export function connectionTo(context: Context, { node: own, reports }: Copies, node: string): string {
  const { replication_user: user, conninfo } = context.parameters;
  const told = reports.find((each) => each.node === node)?.address;
  const [, host = '', port = ''] = /^(.*):(\d+)$/.exec(told ?? addressOf(context, node)) ?? [];
  const words = { host, port, user, application_name: standbyName(context, own), ...KEEPALIVES };
  const quoted = Object.entries(words).map(([name, value]) => `${name}='${value.replace(/['\\]/g, '\\$&')}'`);
  return `${quoted.join(' ')} ${conninfo}`.trim();
}

/** `HOST:PORT` of a machine's server, on the port of the one that runs here. */
export function addressOf(context: Context, node: string): string {
  return `${hostOf(context, node)}:${listeningOf(context).port}`;
}
