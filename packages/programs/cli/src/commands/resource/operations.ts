import { primitivesIn } from '@holdfast/admin';
import {
  ConfigurationFacts,
  HoldfastError,
  type OperationRecord,
  operationStatusText,
  resourceIdOf,
} from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { notReported, unknownHere } from '../../command/unknown-here.ts';

export class ResourceOperations extends HoldfastCommand {
  static override summary = 'Show the latest operations of a resource on each node, with their results.';
  static override examples = ['<%= config.bin %> resource operations web n1'];
  static override args = {
    id: Args.string({ description: 'Resource ID (default: all resources)' }),
    node: Args.string({ description: 'Node name (default: all nodes)' }),
  };

  override async run(): Promise<readonly OperationRecord[]> {
    const { args, flags } = await this.parse(ResourceOperations);
    const reader = this.reader(flags);
    const state = await reader.state();
    if (!state)
      throw new HoldfastError('USAGE', { problem: 'the cluster did not return its operation history' });
    const { configuration, status } = state;
    const only = reader.staleness?.node;
    if (only !== undefined && (args.node ?? only) !== only) throw unknownHere('operations', args.node);
    if (only !== undefined && args.node === undefined)
      this.logToStderr(`warning: only the operations on ${only} are known`);
    const { unreported } = reader;
    if (args.node !== undefined && unreported.includes(args.node)) throw notReported(args.node);
    if (args.node === undefined && unreported.length > 0)
      this.logToStderr(`warning: the operations on ${unreported.join(', ')} have not been reported yet`);
    const ids = args.id === undefined ? undefined : primitivesIn(configuration, args.id);
    const facts = new ConfigurationFacts(configuration);
    const found: OperationRecord[] = [];
    for (const { name, resources } of status.nodes) {
      if (args.node !== undefined && args.node !== name) continue;
      for (const { id, operations } of resources) {
        // Strip the numeric suffix that instances of a globally unique clone have.
        const resource = resourceIdOf(id);
        if (ids && !ids.includes(resource) && facts.definitionOf(resource)?.id !== args.id) continue;
        for (const each of [...operations].sort((a, b) => a.callId - b.callId)) {
          found.push(each);
          this.printLines(operationLine(id, name, each));
        }
      }
    }
    return found;
  }
}

function operationLine(id: string, node: string, record: OperationRecord): string {
  const { operation, intervalMs, callId, rcCode, opStatus, lastRcChange, execTimeMs, exitReason } = record;
  const facts = [
    `node=${node}`,
    `call=${callId}`,
    `rc=${rcCode}`,
    ...(lastRcChange === undefined
      ? []
      : [`last-rc-change='${new Date(lastRcChange * 1000).toISOString()}'`]),
    ...(execTimeMs === undefined ? [] : [`exec=${execTimeMs}ms`]),
    ...(exitReason ? [`exitreason='${exitReason}'`] : []),
  ];
  return `${id}_${operation}_${intervalMs} (${facts.join(', ')}): ${operationStatusText(opStatus) ?? `status ${opStatus}`}`;
}
