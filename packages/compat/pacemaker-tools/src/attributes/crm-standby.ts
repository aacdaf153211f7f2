import { type Cluster, nodeName } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, type ToolResult } from '../command-call.ts';
import { lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { pairAt } from './attribute-location.ts';
import { crmAttribute } from './crm-attribute.ts';

const RULES: readonly OptionRule[] = [
  { names: ['query', 'G', 'get-value'], value: 'none' },
  { names: ['delete', 'D', 'delete-attr'], value: 'none' },
  { names: ['update', 'v', 'attr-value'], value: 'text' },
  { names: ['lifetime', 'l'], value: 'text' },
  { names: ['id', 'i'], value: 'text' },
  { names: ['node', 'N', 'U'], value: 'text' },
  { names: ['quiet', 'q', 'Q'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
];

/** Implements `crm_standby`, which manages a node's permanent or transient `standby` attribute. */
export async function crmStandby(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const positionals: string[] = [];
  const given = readOptions(call.args, RULES, undefined, positionals);
  // Reject a node name given without `--node`. If it were ignored, the command would apply to the local node.
  if (positionals.length > 0)
    throw new CommandFailure(
      EXIT.usage,
      `Unexpected argument "${positionals.join(' ')}": specify the node with --node`,
    );
  const command = lastOf(given, ['query', 'delete', 'update']) ?? 'query';
  const node = nodeName(cluster, given.get('node') ?? cluster.self) ?? given.get('node') ?? '';
  const isStored = pairAt(cluster, { section: 'nodes', node, utilization: false }, 'standby') !== undefined;
  // A query without a lifetime prefers the permanent attribute.
  const lifetime = given.get('lifetime') ?? (command === 'query' && !isStored ? 'reboot' : 'forever');
  const pair = given.get('id');
  const about = [
    '--name',
    'standby',
    '--node',
    node,
    '--lifetime',
    lifetime,
    ...(pair ? ['--id', pair] : []),
  ];
  const what = {
    // A query for a specific lifetime gets no default, so that it shows whether the attribute is set.
    query: [
      '--query',
      ...(given.has('lifetime') ? [] : ['--default', 'off']),
      ...(given.has('quiet') ? ['--quiet'] : []),
    ],
    delete: ['--delete'],
    update: ['--update', given.get('update') ?? ''],
  };
  const args = [...about, ...what[command]];
  return crmAttribute({ ...call, program: 'crm_attribute', args }, cluster);
}
