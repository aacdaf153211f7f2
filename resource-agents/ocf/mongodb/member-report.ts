import { type CopyReport, obstacleText, type ReplicaRole, type SetMember } from '@holdfast/replication';
import { type Db, MongoServerError, type ObjectId, type Timestamp } from 'mongodb';
import { versionNotes } from '../../shared/database/tested-versions.ts';
import type { Context } from './parameters.ts';

/** A report before it is published. */
export type MemberReport = Omit<CopyReport, 'node'>;

/** The state of a server that has no replica set configuration. */
export const UNINITIATED = 'uninitiated';

/** A secondary that lags by more than this would stall majority writes if they depended on it. Milliseconds. */
const MAX_LAG_MS = 30_000;

/** Error codes of `replSetGetStatus`. */
const INVALID_CONFIG = 93;
const NOT_YET_INITIALIZED = 94;

/** Roles of the healthy member states, by state number ("Replica Set Member States" in MongoDB's manual). */
const HEALTHY: Readonly<Record<number, ReplicaRole>> = { 1: 'primary', 2: 'replica', 7: 'empty' };
const PRIMARY = 1;
const SECONDARY = 2;
const INITIAL_SYNC = 5;

interface MemberStatus {
  readonly name: string;
  readonly state: number;
  readonly stateStr: string;
  readonly self?: boolean;
  readonly optime?: { readonly ts: Timestamp };
  readonly optimeDate?: Date;
  readonly syncSourceHost?: string;
}

interface SetStatus {
  readonly term: number;
  readonly members: readonly MemberStatus[];
}

interface SetConfig {
  readonly writeConcernMajorityJournalDefault?: boolean;
  readonly settings: { readonly replicaSetId?: ObjectId };
  readonly members: readonly {
    readonly host: string;
    readonly votes: number;
    readonly priority: number;
    readonly arbiterOnly: boolean;
    readonly secondaryDelaySecs?: number;
  }[];
}

/** Returns the `HOST:PORT` of this node's server in a new replica set. */
function ownAddress({ nodeName, parameters: { domain, port } }: Context): string {
  return `${nodeName}${domain === undefined ? '' : `.${domain}`}:${port}`;
}

/** Builds the report of a server that is not a working member of the replica set. */
export function nonMemberReport(context: Context, state: string, warning: string): MemberReport {
  const replicaSet = { name: context.parameters.replica_set, state, term: 0, members: [] };
  return { role: 'stopped', address: ownAddress(context), atMs: Date.now(), replicaSet, trouble: warning };
}

/** Queries this node's server. @param reports the latest report of each node, used to map members to nodes */
export async function readMember(
  context: Context,
  admin: Db,
  reports: readonly CopyReport[],
): Promise<MemberReport> {
  let status: SetStatus;
  try {
    status = (await admin.command({ replSetGetStatus: 1 })) as SetStatus;
  } catch (error) {
    const code = error instanceof MongoServerError ? error.code : undefined;
    if (code === NOT_YET_INITIALIZED) return readUninitiated(context, admin);
    if (code !== INVALID_CONFIG) throw error;
    return nonMemberReport(context, 'removed', 'the server is not in the replica set configuration');
  }
  const config = (await admin.command({ replSetGetConfig: 1 })).config as SetConfig;
  const own = status.members.find(({ self }) => self);
  if (!own) throw new Error('replSetGetStatus does not list the server itself');
  const nodeOf = (host: string | undefined) =>
    host === own.name ? context.nodeName : knownNode(reports, host);
  const members = config.members.map(
    ({ host, votes, priority, arbiterOnly, secondaryDelaySecs }): SetMember => {
      const node = nodeOf(host);
      return {
        host,
        ...(node === undefined ? {} : { node }),
        votes: votes > 0,
        arbiter: arbiterOnly,
        delayed: Boolean(secondaryDelaySecs),
        electable: priority > 0,
        healthy: status.members.some(({ name, state }) => name === host && state in HEALTHY),
      };
    },
  );
  const state = own.state === INITIAL_SYNC ? 'initial sync' : own.stateStr.toLowerCase();
  const lagMs = lagOf(own, status);
  const delayMs = 1000 * (config.members.find(({ host }) => host === own.name)?.secondaryDelaySecs ?? 0);
  const upstream = own.syncSourceHost && (nodeOf(own.syncSourceHost) ?? own.syncSourceHost);
  const warning = (await lockWarning(admin, own)) ?? warningOf(own, state, (lagMs ?? 0) - delayMs);
  const warnings = own.state === PRIMARY ? await findWeakDefaults(admin, config) : [];
  const notes = versionNotes('MongoDB', (await admin.command({ buildInfo: 1 })).version);
  const id = String(config.settings.replicaSetId);
  return {
    role: HEALTHY[own.state] ?? (own.state === INITIAL_SYNC ? 'building' : 'replica'),
    address: own.name,
    atMs: Date.now(),
    ...(own.optime ? { shown: `${own.optime.ts.t}:${own.optime.ts.i}` } : {}),
    ...(upstream ? { upstream } : {}),
    ...(lagMs === undefined ? {} : { lagMs }),
    ...(warning === undefined ? {} : { trouble: warning }),
    warnings,
    notes,
    replicaSet: {
      name: context.parameters.replica_set,
      state,
      id,
      self: own.name,
      term: status.term,
      members,
    },
  };
}

/** The lock may belong to a backup that is still running, so the agent leaves it alone. */
async function lockWarning(admin: Db, own: MemberStatus): Promise<string | undefined> {
  // The filter matches no operation.
  if (!(await admin.command({ currentOp: 1, opid: -1 })).fsyncLock) return undefined;
  const reason = 'db.fsyncLock() has locked the server: run db.fsyncUnlock() once the backup has ended';
  return own.state === PRIMARY ? obstacleText({ prevents: 'commits', reason }) : reason;
}

/** Names the settings of the replica set with which a failover can lose writes that clients take to be safe. */
async function findWeakDefaults(admin: Db, config: SetConfig): Promise<string[]> {
  const { defaultWriteConcern: concern } = await admin.command({ getDefaultRWConcern: 1, inMemory: true });
  const hasReplicas = config.members.length > 1;
  return [
    ...(hasReplicas && concern?.w <= 1 ? [`the default write concern is w: ${concern.w}`] : []),
    ...(config.writeConcernMajorityJournalDefault === false
      ? ['writeConcernMajorityJournalDefault is false']
      : []),
  ].map((each) => `acknowledged writes can be lost, because ${each}`);
}

/** Reports the role `empty` only if the server certainly has no collections, since joining a set drops them. */
async function readUninitiated(context: Context, admin: Db): Promise<MemberReport> {
  // Unlike listDatabases, this command works before the set is initiated.
  const { catalogStats } = await admin.command({ serverStatus: 1 });
  const isEmpty = catalogStats?.collections === 0 && catalogStats.views === 0 && !catalogStats.timeseries;
  if (isEmpty)
    return { ...nonMemberReport(context, UNINITIATED, 'the replica set is not initiated'), role: 'empty' };
  return nonMemberReport(context, UNINITIATED, 'the member has the data of a standalone server');
}

/** Finds the node of a member. Other nodes' reports keep the mapping after that node stops reporting. */
function knownNode(reports: readonly CopyReport[], host: string | undefined): string | undefined {
  return (
    reports.find(({ address }) => address === host)?.node ??
    reports
      .flatMap(({ replicaSet }) => replicaSet?.members ?? [])
      .find((each) => each.host === host && each.node)?.node
  );
}

function lagOf(own: MemberStatus, { members }: SetStatus): number | undefined {
  const newest = members.find(({ state }) => state === PRIMARY)?.optimeDate;
  if (own.state !== SECONDARY || !newest || !own.optimeDate) return undefined;
  // Clamp to 0: the primary's position is from its last heartbeat, and may be older than the secondary's own.
  return Math.max(0, newest.getTime() - own.optimeDate.getTime());
}

function warningOf(own: MemberStatus, state: string, lagMs: number): string | undefined {
  if (!(own.state in HEALTHY)) return `the member is in state "${state}" and cannot acknowledge writes`;
  return lagMs > MAX_LAG_MS ? `the member is more than ${MAX_LAG_MS / 1000} s behind the primary` : undefined;
}
