import type { AgentContext, ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { STRICT_DEFAULT_LEVEL, synchronousMode } from '@holdfast/replication';

type ReplicationRecord = replication.ReplicationRecord;

/** Returns the mode that the database is in now, which can be weaker than the parameter `synchronous`. */
export function modeOf(
  { environment }: AgentContext,
  record: ReplicationRecord | undefined,
): replication.SynchronousMode {
  return synchronousMode(environment.OCF_RESKEY_synchronous, record);
}

/** Builds the part of the first record that says whether another instance has the data already. */
export function firstReplicaNote(
  context: AgentContext,
  others: readonly replication.CopyReport[],
): Pick<ReplicationRecord, 'hasHadReplica'> {
  return isUpgraded(context) ? { hasHadReplica: others.some(({ position }) => position !== undefined) } : {};
}

/**
 * Records that the database has had its replicas, after which `strict` applies. The primary calls this before it
 * decides what commits wait for. Returns the present record, or undefined if it was changed meanwhile.
 * @param following the number of replicas that could confirm a commit now
 */
export async function noteReplicas(
  context: AgentContext,
  board: ReplicationBoard,
  record: ReplicationRecord,
  { following, confirmations }: { readonly following: number; readonly confirmations: number },
): Promise<ReplicationRecord | undefined> {
  if (record.hasHadReplica || !isUpgraded(context)) return record;
  // An upgraded database takes the default only while it has a replica to spare, so that no commit begins to wait.
  const takesDefault = record.hasHadReplica === undefined && !context.environment.OCF_RESKEY_synchronous;
  if (following < confirmations + (takesDefault ? 1 : 0)) return record;
  const noted = { ...record, revision: record.revision + 1, hasHadReplica: true };
  return (await board.writeRecord(record, noted)) ? noted : undefined;
}

/** Pacemaker has no feature level. */
function isUpgraded(context: AgentContext): boolean {
  return Number(context.meta('feature_level') ?? STRICT_DEFAULT_LEVEL) >= STRICT_DEFAULT_LEVEL;
}
