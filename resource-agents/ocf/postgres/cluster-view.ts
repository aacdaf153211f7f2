import { ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';
import { missingFilesReason } from '../../shared/database/missing-files.ts';
import { neverPromotedOf } from '../../shared/database/never-promoted.ts';
import { type Peer, type Peers, readPeers } from '../../shared/database/peers.ts';
import { pendingProgram } from '../../shared/database/replaced-program.ts';
import { homeOf, identityOf, versionOf } from '../../shared/database/server-programs.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { readDuty } from './archive-duty.ts';
import { backupWarnings } from './backup-schedule.ts';
import { pgdataFullReason, readControl } from './data-files.ts';
import { type Context, hostOf, ownNode } from './parameters.ts';
import { pendingRestartOf } from './pending-restart.ts';
import { isRestorePending } from './restored-replica.ts';
import { localEndpoint, positionOf, type ServerStatus } from './server-status.ts';
import { sharedWarnings } from './shared-configuration.ts';
import { isMemberSlot, memberSlotsOnDisk, slotName } from './slot-names.ts';
import { switchoverFacts } from './switchover-facts.ts';
import { voidingSettings } from './voiding-settings.ts';
import { formatPosition, newestTimelineStart } from './wal-position.ts';

/** Minimum milliseconds between reports that differ only in position or lag. */
const REPORT_MS = 10_000;
const SIGNIFICANT_FIELDS = [
  'role',
  'address',
  'upstream',
  'sync',
  'trouble',
  'cutAt',
  'stalled',
  'applying',
  'series',
  'incomplete',
  'recovering',
  'hasLostCommits',
  'pendingRestart',
  'primaryFirst',
  'slots',
  'failoverSlots',
  'neverPromoted',
  'warnings',
  'refusedBy',
  'seenAs',
  'accessRules',
  'wantsCheckpoint',
  'archiving',
  'archiveGapAtMs',
  'lastBackupAtMs',
  'backupDueAtMs',
  'localData',
  'notes',
  'lacks',
] as const;

/** TCP keepalives in seconds. A dead node does not close its connections, so a base backup would hang. */
const KEEPALIVES = { keepalives_idle: '10', keepalives_interval: '5', keepalives_count: '4' } as const;

/** If the user had a file root.crt, libpq would check the server against it. GSSAPI would take the place of TLS. */
const TLS = { sslmode: 'require', sslrootcert: '/nonexistent', gssencmode: 'disable' } as const;
/** What a connection demands of a server that offers it. */
const DEMANDS = {
  encrypted: { ...TLS, channel_binding: 'disable' },
  verified: { ...TLS, channel_binding: 'require' },
} as const;

/** The replication record and the reports of all instances of the database, as seen from one node. */
export interface ClusterView {
  readonly board: ReplicationBoard;
  readonly node: string;
  readonly record: replication.ReplicationRecord | undefined;
  /** This node's last report. */
  readonly own: replication.CopyReport | undefined;
  /** The reports of the other nodes. */
  readonly reports: readonly replication.CopyReport[];
  /** The report of the primary, if it is on another node and is the one that the cluster promoted, with its data. */
  readonly primary: replication.CopyReport | undefined;
  readonly peers: Peers;
  /** The home directory of the server's user. It is looked up only if a peer offers TLS. */
  readonly home?: string | undefined;
}

/** Reads the replication record and all reports. @throws AgentError if the cluster is unavailable */
export async function readClusterView(context: Context): Promise<ClusterView> {
  const board = new ReplicationBoard(context);
  const [node, known, all, peers] = await Promise.all([
    ownNode(context),
    board.readRecord(),
    board.reports(),
    readPeers(context),
  ]);
  const record = known ?? (await adoptRecord(context, board));
  const reports = all.filter((each) => each.node !== node);
  // The report of a running primary may be older than the position that it has recorded, which it checks itself.
  const shared = record && { ...record, alone: {} };
  const primary = reports.find((each) => each.role === 'primary' && isRecordedPrimary(shared, each));
  const { uid } = [...peers.values()].some(({ tls }) => tls) ? await identityOf(context) : {};
  const home = uid === undefined ? undefined : await homeOf(context, uid);
  return { board, node, record, own: all.find((each) => each.node === node), reports, primary, peers, home };
}

/** Takes over the record that a deleted resource has left for the local database, if there is one. */
async function adoptRecord(
  context: Context,
  board: ReplicationBoard,
): Promise<replication.ReplicationRecord | undefined> {
  const position = await readControl(context)
    .then(({ system }) => newestTimelineStart(context.parameters.pgdata, system))
    .catch(() => undefined);
  return position && board.adoptRecord(position);
}

/** Returns true for the node that was promoted last, unless it has returned with an old copy or another database. */
export function isRecordedPrimary(
  record: replication.ReplicationRecord | undefined,
  { node, position }: Pick<replication.CopyReport, 'node' | 'position'>,
): boolean {
  if (record?.primary !== node) return false;
  return (
    !position ||
    !(replication.isOtherDatabase(position, record) || replication.isOldCopyOfPrimary(position, record))
  );
}

/** Adds a step that has changed or moved the local data to the cluster's history, if the cluster is available. */
export function noteInHistory(context: Context, text: string): Promise<void> {
  return new ReplicationBoard(context).noteInHistory(text).catch(() => undefined);
}

/** Publishes a report if it has changed or is due. Rate-limited because every node writes it to disk. */
export async function publishReport(
  { board, own }: ClusterView,
  report: Omit<replication.CopyReport, 'node'>,
): Promise<void> {
  const obstaclesOf = ({ obstacles = [] }: typeof report) => obstacles.map(replication.obstacleText).join();
  const isSame =
    own !== undefined &&
    obstaclesOf(own) === obstaclesOf(report) &&
    SIGNIFICANT_FIELDS.every((name) => JSON.stringify(own[name]) === JSON.stringify(report[name]));
  if (!isSame || report.atMs - own.atMs >= REPORT_MS) await board.report(report);
}

/** Builds the report of a server that accepts connections. */
export function reportOf(context: Context, facts: ServerStatus): Omit<replication.CopyReport, 'node'> {
  const position = positionOf(context, facts);
  const shown = formatPosition(position);
  // A standby commits nothing, so only `fsync` concerns it.
  const voiding = voidingSettings(context, facts.recovery ? { ...facts, commits: [] } : facts);
  const paused = facts.paused ? 'WAL replay is paused' : undefined;
  const missing = missingFilesReason(context.parameters.pgdata);
  const warnings = [
    ...warningsOf(context, facts),
    ...backupWarnings(context, facts),
    ...sharedWarnings(context),
  ];
  const warning = [missing ?? pgdataFullReason(context) ?? paused ?? [], voiding, unusedSlots(facts)]
    .flat()
    .join('; ');
  const pending = pendingRestartOf(facts.restartSettings ?? [], context.parameters.options);
  const pendingRestart = [
    ...(pending.pendingRestart ?? []),
    ...pendingProgram(postmasterPid(context.parameters.pgdata)),
  ];
  const failoverSlots = facts.slots.all.filter(({ failover }) => failover).map(({ name }) => name);
  return {
    role: facts.recovery ? 'replica' : 'primary',
    ...(position ? { position } : {}),
    ...(shown === undefined ? {} : { shown }),
    ...(context.nodeName === undefined ? {} : { address: addressOf(context, context.nodeName) }),
    atMs: Date.now(),
    // A standby that lacks files still has the WAL, which another can fetch.
    ...(facts.paused || (missing && facts.recovery) ? { stalled: true } : {}),
    ...(missing && !facts.recovery ? { incomplete: true } : {}),
    ...(facts.recovery ? neverPromotedOf(context) : switchoverFacts(context, facts)),
    ...(warnings.length > 0 ? { warnings } : {}),
    ...(isRestorePending(context) || (facts.recovery && voiding.length > 0) ? { incomplete: true } : {}),
    ...slotsOf(context),
    ...(failoverSlots.length > 0 && !facts.recovery ? { failoverSlots: failoverSlots.sort() } : {}),
    ...pending,
    ...(pendingRestart.length > 0 && { pendingRestart }),
    ...(warning === '' ? {} : { trouble: warning }),
  };
}

/** Warns of a failing archive, and of the logical slots that a former primary has kept. */
function warningsOf({ parameters }: Context, { recovery, slots, failingFile }: ServerStatus): string[] {
  // The archive may refuse a file of the former primary because it has it. In an outage, the next file fails too.
  if (!recovery)
    return failingFile === null || readDuty(parameters.pgdata)?.files?.includes(failingFile)
      ? []
      : ['archive_command is failing, and the WAL accumulates on every node'];
  return slots.all
    .filter(
      ({ physical, active, failover, restart }) => !physical && !active && !failover && restart !== null,
    )
    .map(({ name }) => `the unused logical slot ${name} retains WAL: drop it`);
}

/** Warns of physical slots that nothing uses or limits, such as the slot that a replica had before its adoption. */
function unusedSlots({ recovery, slots }: ServerStatus): string[] {
  // Trouble on a standby would exclude it from a switchover.
  if (recovery || slots.hasDbaLimit) return [];
  return slots.all
    .filter(({ name, physical, active }) => physical && !active && !isMemberSlot(name))
    .filter(({ restart }) => restart !== null && BigInt(restart) < BigInt(slots.redo))
    .map(
      ({ name }) =>
        `the unused replication slot ${name} retains WAL without limit: drop it, or set max_slot_wal_keep_size`,
    );
}

/** Builds the part of a report that lists this server's replication slots for the other nodes. */
export function slotsOf(context: Context): Pick<replication.CopyReport, 'slots'> {
  const slots = memberSlotsOnDisk(context);
  return slots.length > 0 ? { slots } : {};
}

/** Returns the settings for streaming from a node. A slot is named only if it exists, or streaming would fail. */
export function streamSettings(
  context: Context,
  view: ClusterView,
  node: string,
): { readonly primary_conninfo: string; readonly primary_slot_name: string } {
  const slot = slotName(view.node);
  const hasSlot = view.reports.find((each) => each.node === node)?.slots?.includes(slot);
  // Logical slot synchronization needs a database name.
  const database = Number(versionOf(context.parameters.pgdata)) >= 17 ? 'dbname=postgres ' : '';
  return {
    primary_conninfo: `${database}${connectionTo(context, view, node)}`,
    primary_slot_name: hasSlot ? slot : '',
  };
}

/** Returns a standby's `application_name`, which must be unique among the primary's standbys. */
export function standbyName({ instance }: Context, node: string): string {
  return `${resourceIdOf(instance)}@${node}`;
}

/** Returns the node for an `application_name`, or undefined for a standby that this resource does not manage. */
export function nodeOfStandby(context: Context, name: string): string | undefined {
  const own = standbyName(context, '');
  return name.startsWith(own) ? name.slice(own.length) : undefined;
}

/** Builds the connection string for another node, from its reported address or else the local port. */
export function connectionTo(
  context: Context,
  { node: own, reports, peers, home }: ClusterView,
  node: string,
): string {
  const { replication_user: user, conninfo } = context.parameters;
  const reportedAddress = reports.find((each) => each.node === node)?.address;
  const [, host = '', port = ''] = /^(.*):(\d+)$/.exec(reportedAddress ?? addressOf(context, node)) ?? [];
  const tls = /\b(sslmode|channel_binding)\b/.test(conninfo) ? undefined : peers.get(node)?.tls;
  const keywords = {
    host,
    port,
    user,
    application_name: standbyName(context, own),
    ...KEEPALIVES,
    ...tlsDemands(tls),
    // These are the defaults. A server that was started by hand may have root's HOME, which it must not even search.
    ...(tls &&
      home && {
        sslcert: `${home}/.postgresql/postgresql.crt`,
        sslkey: `${home}/.postgresql/postgresql.key`,
      }),
  };
  const quoted = Object.entries(keywords).map(
    ([name, value]) => `${name}='${value.replace(/['\\]/g, '\\$&')}'`,
  );
  return `${quoted.join(' ')} ${conninfo}`.trim();
}

/** Returns the connection parameters with which a client demands all the protection that a server offers. */
export function tlsDemands(tls: Peer['tls']): Readonly<Record<string, string>> {
  return tls ? DEMANDS[tls] : {};
}

/** Returns `HOST:PORT` of a node's server, assuming that it uses the same port as the local one. */
export function addressOf(context: Context, node: string): string {
  return `${hostOf(context, node)}:${localEndpoint(context).port}`;
}
