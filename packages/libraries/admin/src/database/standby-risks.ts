import { findInBlocks } from '@holdfast/formats';
import { type ClusterInformation, isTrue } from '@holdfast/model';
import {
  blocksCommits,
  type CopyReport,
  choiceWithoutPrimary,
  describeCost,
  replicaSetState,
} from '@holdfast/replication';
import { isOnline, parametersOf, readDatabases } from './read-databases.ts';

/** Returns a warning for each database that a change leaves without a promotable replica (rule 23). */
export function standbyRisks(now: ClusterInformation, after: ClusterInformation, nowMs: number): string[] {
  const leaves = (node: string) => canHostResources(now, node) && !canHostResources(after, node);
  return readDatabases(now, nowMs).flatMap(({ id, record, copies, replicaSet }) => {
    if (replicaSet) return majorityRisk(id, copies, (node) => canHostResources(after, node), leaves, nowMs);
    if (!record || !copies.some(({ node }) => leaves(node))) return [];
    const staying = copies.filter(({ node }) => !leaves(node) && node !== record.primary);
    const primary = copies.filter(({ node }) => node === record.primary);
    // The primary sends its last commits to all remaining replicas, so any one of them is enough.
    const canTakeOver = ({ node }: { node: string }) => {
      const own = { ...record, acknowledgement: { count: 1, among: [node] } };
      const reports = [...primary, ...staying.filter((each) => each.node === node)];
      return choiceWithoutPrimary(own, reports, nowMs)?.kind !== 'refused';
    };
    const absent = copies.map(({ node }) => node).filter((node) => !canHostResources(after, node));
    const hasSuccessor = staying.some(canTakeOver);
    if (!hasSuccessor && leaves(record.primary))
      return `no replica of ${id} can take over from ${record.primary}: see holdfast db status`;
    if (blocksCommits(parametersOf(now, id), record, copies, nowMs, absent))
      return describeCost({ database: id, kind: 'waiting-writes', names: [] });
    return hasSuccessor
      ? []
      : `after this change, only ${record.primary} has the latest commits of ${id}: see holdfast db status`;
  });
}

/** Warns if a self-electing replica set would lose its majority. Members that are still stopping do not count. */
function majorityRisk(
  id: string,
  reports: readonly CopyReport[],
  stays: (node: string) => boolean,
  leaves: (node: string) => boolean,
  nowMs: number,
): string[] {
  const nodes = reports.map(({ node }) => node);
  const after = replicaSetState(
    reports,
    nowMs,
    nodes.filter((node) => !stays(node)),
  );
  if (!nodes.some(leaves) || !after || after.voters === 0 || after.hasMajority) return [];
  const votes = `${after.available} of ${after.voters} voting members`;
  return [`after this change, ${id} has no majority for writes (${votes}): see holdfast db status`];
}

/** Returns whether a node is online and not in standby. */
export function canHostResources(information: ClusterInformation, node: string): boolean {
  const attributes = information.configuration.nodes.find(({ name }) => name === node)?.attributes ?? [];
  return isOnline(information, node) && !isTrue(findInBlocks(attributes, 'standby'));
}
