import { type Cluster, nodeNumber } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { lastOf, type OptionRule, readOptions } from '../read-options.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['cluster-id', 'i'], value: 'none' },
  { names: ['list', 'l'], value: 'none' },
  { names: ['name', 'n'], value: 'none' },
  { names: ['partition', 'p'], value: 'none' },
  { names: ['quorum', 'q'], value: 'none' },
  { names: ['name-for-id', 'N'], value: 'text' },
  { names: ['remove', 'R'], value: 'text' },
  { names: ['force', 'f'], value: 'none' },
  { names: ['quiet', 'Q'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
];

/** The options that select what `crm_node` does. If several are given, the last one counts. */
export const NODE_COMMANDS = [
  'cluster-id',
  'list',
  'name',
  'partition',
  'quorum',
  'name-for-id',
  'remove',
] as const;

/** Implements `crm_node`, which shows node names, ids, membership and quorum. */
export async function crmNode(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const nodes = cluster.nodes().map((node) => ({ ...node, id: nodeNumber(cluster, node.name) }));
  switch (lastOf(given, NODE_COMMANDS)) {
    case 'name':
      return succeed(`${cluster.self}\n`);
    case 'cluster-id':
      return succeed(`${nodeNumber(cluster, cluster.self)}\n`);
    case 'list':
      return succeed(
        nodes.map(({ id, name, online }) => `${id} ${name} ${online ? 'member' : 'lost'}\n`).join(''),
      );
    case 'partition':
      return succeed(`${nodes.flatMap(({ name, online }) => (online ? [`${name} `] : [])).join('')}\n`);
    case 'quorum':
      return succeed(`${(await cluster.status()).quorate ? 1 : 0}\n`);
    case 'name-for-id': {
      const node = nodes.find(({ id }) => id === given.get('name-for-id'));
      if (node) return succeed(`${node.name}\n`);
      throw new CommandFailure(EXIT.noSuchHost, 'Node is not known to cluster');
    }
    default:
      throw new CommandFailure(EXIT.usage, 'one of -i, -l, -n, -p, -q, -N is required');
  }
}
