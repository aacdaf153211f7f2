import { type Cluster, nameHash, nodeNumber } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';

const USAGE =
  'Usage: corosync-cmapctl [PREFIX...]\nOnly totem.cluster_name and the names and ids in nodelist can be read.\n';

/**
 * Implements the queries of `corosync-cmapctl` from which `fence_scsi` derives a node's reservation key: the cluster's
 * name and the node's position in the list. The agent reports success for a key that is not registered, so neither may
 * ever change. The position is therefore a hash of the node's name, and the option `cluster-name` is not consulted.
 */
export async function corosyncCmapctl({ args }: CommandCall, cluster: Cluster): Promise<ToolResult> {
  if (args.includes('--help') || args.includes('-h')) return succeed(USAGE);
  const name = cluster.name ?? (await cluster.status()).cluster.name;
  const lines = [
    ...cluster
      .nodes()
      .flatMap((node) => [
        `nodelist.node.${nameHash(node.name)}.name (str) = ${node.name}\n`,
        `nodelist.node.${nameHash(node.name)}.nodeid (u32) = ${nodeNumber(cluster, node.name)}\n`,
      ]),
    `totem.cluster_name (str) = ${name}\n`,
  ];
  const found = (args.length > 0 ? args : ['']).map((prefix) =>
    lines.filter((line) => line.startsWith(prefix)),
  );
  if (found.some((matches) => matches.length === 0)) throw new CommandFailure(EXIT.error, USAGE.trimEnd());
  return succeed(found.flat().join(''));
}
