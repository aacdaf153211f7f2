import type { ResourceReport } from '@holdfast/protocol';
import {
  blocksCommits,
  type CopyReport,
  isUnreadableRecord,
  type ReplicaSetState,
  type ReplicationRecord,
  replicaReportFromText,
  replicaSetState,
  replicationRecordFromText,
  safeToLose,
} from '@holdfast/replication';

/** What the agents of a database have published, and what the cluster knows about their nodes (rule 23). */
export interface DatabaseFacts {
  /** The cluster option with the replication record. */
  readonly recordText: string | undefined;
  /** The attribute with the report of each instance. */
  readonly reportTexts: readonly (readonly [node: string, text: string])[];
  readonly resources: readonly Pick<ResourceReport, 'maintenance' | 'copies'>[];
  readonly parameter: (name: string) => string | undefined;
  readonly isOnline: (node: string) => boolean;
  readonly isNodeInMaintenance: (node: string) => boolean;
  readonly nowMs: number;
}

/** The state of a replicated database. The status, `db status` and the dashboard all word this result. */
export interface DatabaseAssessment {
  readonly record: ReplicationRecord | undefined;
  readonly isRecordMalformed: boolean;
  readonly reports: readonly CopyReport[];
  /** The nodes whose report cannot be decoded. */
  readonly malformed: readonly string[];
  /** Whether the whole database is in maintenance, and not just some of its nodes. */
  readonly isInMaintenance: boolean;
  /** The reporting nodes on which no monitor runs. Their servers may be down, whatever they last reported. */
  readonly unmonitored: readonly string[];
  /** The reports on which a failover can rely: those of the primary, and of the monitored replicas. */
  readonly reliable: readonly CopyReport[];
  /** Present if the database elects its own primary. */
  readonly replicaSet: ReplicaSetState | undefined;
  /** Whether commits wait, because too few replicas are healthy. */
  readonly isBlocked: boolean;
  /** The nodes whose loss would make commits wait. */
  readonly neededForCommits: readonly string[];
  /** The nodes of which any one can fail without losing an acknowledged commit or the ability to write. */
  readonly safeToLose: readonly string[];
}

/** Assesses a database. Returns undefined for a resource whose agents have published nothing. */
export function assessDatabase(facts: DatabaseFacts): DatabaseAssessment | undefined {
  const { recordText, reportTexts, resources, parameter, nowMs } = facts;
  if (recordText === undefined && reportTexts.length === 0) return undefined;
  const record = recordText === undefined ? undefined : replicationRecordFromText(recordText);
  const reports = reportTexts.flatMap(([node, text]) => replicaReportFromText(node, text) ?? []);
  const nodes = reports.map(({ node }) => node);
  const online = reports.filter(({ node }) => facts.isOnline(node));
  const unmonitored = unmonitoredNodes(reports, facts);
  const reliable = online.filter(({ node }) => node === record?.primary || !unmonitored.includes(node));
  const neededForCommits = nodes.filter((node) => blocksCommits(parameter, record, reliable, nowMs, [node]));
  const replicaSet = replicaSetOf(
    online,
    nowMs,
    resources.some(({ maintenance }) => maintenance),
  );
  const safeIfMonitored = safeToLose(record, reports, nowMs, unmonitored);
  const isSafe = (node: string) => safeIfMonitored.includes(node) && !neededForCommits.includes(node);
  return {
    record,
    isRecordMalformed: isUnreadableRecord(recordText),
    reports,
    malformed: reportTexts.flatMap(([node]) => (nodes.includes(node) ? [] : node)),
    isInMaintenance: resources.some(isWhollyInMaintenance),
    unmonitored,
    reliable,
    replicaSet,
    isBlocked: blocksCommits(parameter, record, online, nowMs),
    neededForCommits,
    safeToLose: replicaSet?.safeToLose ?? safeToLose(record, reports, nowMs).filter(isSafe),
  };
}

/** Returns the nodes of the instances that are in maintenance. */
export function unmonitoredNodes(
  reports: readonly CopyReport[],
  { resources, isNodeInMaintenance }: Pick<DatabaseFacts, 'resources' | 'isNodeInMaintenance'>,
): string[] {
  const isAll = resources.some(isWhollyInMaintenance);
  return reports.map(({ node }) => node).filter((node) => isAll || isNodeInMaintenance(node));
}

/** A resource counts as in maintenance if any one of its nodes is. */
function isWhollyInMaintenance({ maintenance, copies = [] }: DatabaseFacts['resources'][number]): boolean {
  return Boolean(maintenance) && copies.every(({ unmanaged }) => unmanaged);
}

/** In maintenance, reports age without any fault. The last ones then stay in use, but prove no loss to be safe. */
function replicaSetOf(
  reports: readonly CopyReport[],
  nowMs: number,
  isPaused: boolean,
): ReplicaSetState | undefined {
  const current = replicaSetState(reports, nowMs);
  const last = isPaused ? replicaSetState(reports, 0) : undefined;
  return last ? { ...last, safeToLose: current?.safeToLose ?? [] } : current;
}
