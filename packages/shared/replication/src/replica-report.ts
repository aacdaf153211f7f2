import { type DataPosition, dataPositionFromText, dataPositionToText } from './data-position.ts';
import { decodeKeyValues, encodeKeyValues } from './key-value-encoding.ts';
import { type LocalData, localDataFromText, localDataToText } from './local-data.ts';
import { memberViewFromText, memberViewToText, type NodeView } from './replica-set-view.ts';

/**
 * Role of a database instance: `primary` accepts writes; `replica` replicates or is ready to; `building` is being
 * cloned from another instance; `stopped` has data but no running server, so it acknowledges nothing; `empty` has no
 * data.
 */
export type ReplicaRole = 'primary' | 'replica' | 'building' | 'stopped' | 'empty';
const ROLES: readonly ReplicaRole[] = ['primary', 'replica', 'building', 'stopped', 'empty'];

/**
 * What an obstacle prevents. On any instance, `promotion` and `rebuild` are those of that instance. On the primary,
 * `commits` are its own, `failover` and `switchover` are to any replica, and `copy` is the rebuild of any instance.
 * `space` is a `rebuild` for which there is no room. Many healthy databases have it, so it causes no warning.
 * `service` is that of the clients: the instance has the data and can be promoted, but its host lacks what the data needs.
 */
const STEPS = [
  'commits',
  'failover',
  'switchover',
  'promotion',
  'rebuild',
  'copy',
  'space',
  'service',
] as const;

/** Something that an agent has found in the way of a step, or that it could not verify. */
export interface Obstacle {
  readonly prevents: (typeof STEPS)[number];
  /** The cause and, after a colon, the remedy. */
  readonly reason: string;
}

// In this published name, "copy" means a replica.
/** The state that one instance of a replicated database reports about itself. */
export interface CopyReport {
  /** Name of the cluster node that hosts the instance. */
  readonly node: string;
  readonly role: ReplicaRole;
  /** Absent if the instance has no data or its position is unknown. */
  readonly position?: DataPosition;
  /** The position as the database's own tools print it. */
  readonly shown?: string;
  /** Unit of positions and of `lag`. @default `bytes` */
  readonly unit?: 'bytes' | 'transactions';
  /** Address at which other instances and tools reach the database server. */
  readonly address?: string;
  /** The node that this replica currently replicates from. */
  readonly upstream?: string;
  /** Amount of upstream changes not yet applied, as of the last known upstream position. */
  readonly lag?: bigint;
  /** Bytes of the upstream's log that are received but not applied, if `unit` is not `bytes`. */
  readonly lagBytes?: bigint;
  /** Age in milliseconds of the newest applied change if newer changes exist, otherwise 0. */
  readonly lagMs?: number;
  /** `waits` for a synchronous replica (the primary waits for it on commit), `follows` for an asynchronous one. */
  readonly sync?: 'waits' | 'follows';
  /** Time of the report by the reporting node's clock, in epoch milliseconds. */
  readonly atMs: number;
  /**
   * The record's revision, if replication was stopped before `position` was read. Replication stays stopped while the
   * record has this revision. Only reports with this field count for a promotion.
   */
  readonly cutAt?: number;
  /**
   * The replica may have lost commits that it acknowledged, so its position does not prove that it has them all. On a
   * primary: a part of its files is missing, so no other instance may give up its data.
   */
  readonly incomplete?: true;
  /** The replica does not apply the changes that it has received, so it cannot be promoted. */
  readonly stalled?: true;
  /** The replica must never be promoted. No failover, synchronous commit or drain relies on it. */
  readonly neverPromoted?: true;
  /** The replica has stopped receiving, and is still applying `lag`. It reports its final position afterwards. */
  readonly applying?: true;
  /** The server is starting, and will soon report a position that may be ahead of all others. */
  readonly recovering?: true;
  /** This is the data with which the last primary ended. Without a record: the server wrote the data itself. */
  readonly verified?: true;
  /** The instance has commits that the primary lacks, although the promotion was recorded as lossless. */
  readonly hasLostCommits?: true;
  /**
   * Settings and units of this host that endanger the data, as the agent's `inspect` action reports them. A monitor
   * repeats its `trouble` here if that is only such a setting, and does not keep the instance from replicating.
   */
  readonly hazards?: readonly string[];
  /** What an inspection has found that is worth knowing but no problem, such as an untested version of the server. */
  readonly notes?: readonly string[];
  /** What the agent has found on its own node. `rehearse` adds what only a comparison of the nodes shows. */
  readonly obstacles?: readonly Obstacle[];
  /**
   * The keys of what the database needs and this host lacks, for the comparison with the other hosts. Absent if the
   * instance has not been examined.
   */
  readonly lacks?: readonly string[];
  /** Problems that need an operator, but keep the instance from nothing. */
  readonly warnings?: readonly string[];
  /** The other instances that refuse the connection with which this one would replicate from them. */
  readonly refusedBy?: readonly { readonly node: string; readonly reason: string }[];
  /** The address from which the other instances see this one connect. */
  readonly seenAs?: string;
  /** A digest of the rules by which the server admits clients, if they are not replicated. */
  readonly accessRules?: string;
  /** What a demotion of this primary would end or leave behind, such as `3 client sessions`. */
  readonly switchoverCosts?: readonly string[];
  /** What this instance has that replication does not carry. See `plannedCosts`. */
  readonly localData?: readonly LocalData[];
  /** A checkpoint would shorten the primary's shutdown. See `checkpointRequestName`. */
  readonly wantsCheckpoint?: true;
  /** A stop of the primary would first have to archive a backlog of its log, or a demoted one is still doing so. */
  readonly archiving?: true;
  /** The archive has the log before this position. The replicas keep the rest, to archive it after a promotion. */
  readonly archivedTo?: bigint;
  /** When a promotion has found that the archive may lack a part of that log, unless there is a later backup. */
  readonly archiveGapAtMs?: number;
  /** When the newest backup ended, in epoch milliseconds. Only a primary reports it, and only for pgBackRest. */
  readonly lastBackupAtMs?: number;
  /** When the next backup counts as missing, in epoch milliseconds. It is 0 if there has never been one. */
  readonly backupDueAtMs?: number;
  /** The release series of the server, if data can be copied only within one. */
  readonly series?: string;
  /** Size of a copy of this instance's data. */
  readonly dataBytes?: number;
  /** Space for such a copy beside the present data. */
  readonly freeBytes?: number;
  /** Identifies the replication session for which the report is valid. The agent chooses the value. */
  readonly session?: string;
  /** Settings that take effect at the next server start, as `NAME=VALUE`, or `NAME` if the value is secret. See also `REPLACED_PROGRAM`. */
  readonly pendingRestart?: readonly string[];
  /** A pending setting is lower than the running one, so the primary must apply it before its replicas can. */
  readonly primaryFirst?: true;
  /** Names of the replication slots that this server keeps for other nodes. */
  readonly slots?: readonly string[];
  /** Names of the primary's logical replication slots that the replicas are to synchronize. */
  readonly failoverSlots?: readonly string[];
  /** Present if the database elects its own primary: the cluster neither promotes nor demotes it. */
  readonly replicaSet?: NodeView;
  /** Human-readable reason why the replica is not replicating. */
  readonly trouble?: string;
}

/** Encodes a report as a node attribute value. */
export function replicaReportToText(report: CopyReport): string {
  const { role, position, shown, unit, address, upstream, lag, lagMs, sync, atMs, cutAt, trouble } = report;
  return encodeKeyValues({
    role,
    position: position && dataPositionToText(position),
    shown,
    unit: unit === 'bytes' ? undefined : unit,
    address,
    upstream,
    lag: lag?.toString(),
    lagBytes: report.lagBytes?.toString(),
    lagMs: lagMs?.toString(),
    sync,
    atMs: String(atMs),
    cutAt: cutAt?.toString(),
    incomplete: report.incomplete && '1',
    stalled: report.stalled && '1',
    applying: report.applying && '1',
    recovering: report.recovering && '1',
    verified: report.verified && '1',
    hasLostCommits: report.hasLostCommits && '1',
    hazards: report.hazards?.join('\n') || undefined,
    notes: report.notes?.join('\n') || undefined,
    obstacles: report.obstacles?.map(obstacleToText).join('\n') || undefined,
    lacks: report.lacks?.map(oneLine).join('\n'),
    neverPromoted: report.neverPromoted && '1',
    warnings: report.warnings?.map(oneLine).join('\n') || undefined,
    refusedBy:
      report.refusedBy?.map(({ node, reason }) => oneLine(`${node} ${reason}`)).join('\n') || undefined,
    seenAs: report.seenAs,
    accessRules: report.accessRules,
    switchoverCosts: report.switchoverCosts?.map(oneLine).join('\n') || undefined,
    localData: report.localData?.map(localDataToText).join('\n') || undefined,
    wantsCheckpoint: report.wantsCheckpoint && '1',
    archiving: report.archiving && '1',
    archivedTo: report.archivedTo?.toString(),
    archiveGapAtMs: report.archiveGapAtMs?.toString(),
    lastBackupAtMs: report.lastBackupAtMs?.toString(),
    backupDueAtMs: report.backupDueAtMs?.toString(),
    series: report.series,
    dataBytes: report.dataBytes?.toString(),
    freeBytes: report.freeBytes?.toString(),
    session: report.session,
    pendingRestart: report.pendingRestart?.join('\n') || undefined,
    primaryFirst: report.primaryFirst && '1',
    slots: report.slots?.join(',') || undefined,
    failoverSlots: report.failoverSlots?.join(',') || undefined,
    replicaSet: report.replicaSet && memberViewToText(report.replicaSet),
    trouble,
  });
}

/** Decodes a report. Returns undefined if the string is not one. */
export function replicaReportFromText(node: string, text: string): CopyReport | undefined {
  const { position, shown, unit, address, upstream, lag, lagMs, sync, atMs, cutAt, trouble, ...fields } =
    decodeKeyValues(text);
  const role = ROLES.find((each) => each === fields.role);
  if (!role || !isCount(atMs)) return undefined;
  const read = position === undefined ? undefined : dataPositionFromText(position);
  const replicaSet = memberViewFromText(fields.replicaSet ?? '');
  return {
    node,
    role,
    atMs: Number(atMs),
    ...(read ? { position: read } : {}),
    ...(shown === undefined ? {} : { shown }),
    ...(unit === 'transactions' ? { unit } : {}),
    ...(address === undefined ? {} : { address }),
    ...(upstream === undefined ? {} : { upstream }),
    ...(isCount(lag) ? { lag: BigInt(lag) } : {}),
    ...(isCount(fields.lagBytes) ? { lagBytes: BigInt(fields.lagBytes) } : {}),
    ...(isCount(lagMs) ? { lagMs: Number(lagMs) } : {}),
    ...(sync === 'waits' || sync === 'follows' ? { sync } : {}),
    ...(isCount(cutAt) ? { cutAt: Number(cutAt) } : {}),
    ...(fields.incomplete === '1' ? { incomplete: true } : {}),
    ...(fields.stalled === '1' ? { stalled: true } : {}),
    ...(fields.applying === '1' ? { applying: true } : {}),
    ...(fields.recovering === '1' ? { recovering: true } : {}),
    ...(fields.verified === '1' ? { verified: true } : {}),
    ...(fields.hasLostCommits === '1' ? { hasLostCommits: true } : {}),
    ...(fields.hazards ? { hazards: fields.hazards.split('\n') } : {}),
    ...(fields.notes ? { notes: fields.notes.split('\n') } : {}),
    ...(fields.obstacles ? { obstacles: fields.obstacles.split('\n').map(obstacleFromText) } : {}),
    ...(fields.lacks === undefined ? {} : { lacks: fields.lacks.split('\n').filter(Boolean) }),
    ...(fields.neverPromoted === '1' ? { neverPromoted: true } : {}),
    ...(fields.warnings ? { warnings: fields.warnings.split('\n') } : {}),
    ...(fields.refusedBy ? { refusedBy: fields.refusedBy.split('\n').map(refusalFromText) } : {}),
    ...(fields.seenAs === undefined ? {} : { seenAs: fields.seenAs }),
    ...(fields.accessRules === undefined ? {} : { accessRules: fields.accessRules }),
    ...(fields.switchoverCosts ? { switchoverCosts: fields.switchoverCosts.split('\n') } : {}),
    ...(fields.localData
      ? { localData: fields.localData.split('\n').flatMap((each) => localDataFromText(each) ?? []) }
      : {}),
    ...(fields.wantsCheckpoint === '1' ? { wantsCheckpoint: true } : {}),
    ...(fields.archiving === '1' ? { archiving: true } : {}),
    ...(isCount(fields.archivedTo) ? { archivedTo: BigInt(fields.archivedTo) } : {}),
    ...(isCount(fields.archiveGapAtMs) ? { archiveGapAtMs: Number(fields.archiveGapAtMs) } : {}),
    ...(isCount(fields.lastBackupAtMs) ? { lastBackupAtMs: Number(fields.lastBackupAtMs) } : {}),
    ...(isCount(fields.backupDueAtMs) ? { backupDueAtMs: Number(fields.backupDueAtMs) } : {}),
    ...(fields.series === undefined ? {} : { series: fields.series }),
    ...(isCount(fields.dataBytes) ? { dataBytes: Number(fields.dataBytes) } : {}),
    ...(isCount(fields.freeBytes) ? { freeBytes: Number(fields.freeBytes) } : {}),
    ...(fields.session === undefined ? {} : { session: fields.session }),
    ...(fields.pendingRestart ? { pendingRestart: fields.pendingRestart.split('\n') } : {}),
    ...(fields.primaryFirst === '1' ? { primaryFirst: true } : {}),
    ...(fields.slots ? { slots: fields.slots.split(',') } : {}),
    ...(fields.failoverSlots ? { failoverSlots: fields.failoverSlots.split(',') } : {}),
    ...(replicaSet ? { replicaSet } : {}),
    ...(trouble === undefined ? {} : { trouble }),
  };
}

function obstacleToText({ prevents, reason }: Obstacle): string {
  return `${prevents}:${oneLine(reason)}`;
}

function oneLine(text: string): string {
  return text.replaceAll('\n', ' ');
}

function refusalFromText(text: string): { node: string; reason: string } {
  const [node = '', ...words] = text.split(' ');
  return { node, reason: words.join(' ') };
}

/** An obstacle of a kind that only a later version knows must still end "safe to lose". */
function obstacleFromText(text: string): Obstacle {
  const prevents = STEPS.find((each) => text.startsWith(`${each}:`)) ?? 'failover';
  return { prevents, reason: text.slice(text.indexOf(':') + 1) };
}

function isCount(text: string | undefined): text is string {
  return text !== undefined && /^\d+$/.test(text);
}
