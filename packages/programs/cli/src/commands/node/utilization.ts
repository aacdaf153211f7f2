import type { EditResult } from '@holdfast/admin';
import { findInBlocks, setNodeCapacity } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { EditCommand } from '../../command/edit-command.ts';
import { NODE_VALUE_ARGS, wantedValue } from '../../command/node-value.ts';

export class NodeUtilization extends EditCommand {
  static override summary = 'Set, show or delete a utilization attribute (capacity) of a node.';
  static override examples = ['<%= config.bin %> node utilization n1 set memory 32768'];
  static override usage = 'node utilization NODE set|show|delete NAME [VALUE]';
  static override args = NODE_VALUE_ARGS;

  override async run(): Promise<EditResult | { value: string }> {
    const { args, flags } = await this.parse(NodeUtilization);
    const { node, action, name } = args;
    if (action !== 'show') {
      const wanted = wantedValue(args);
      return this.change(flags, (draft) => setNodeCapacity(draft, node, name, wanted), 'done');
    }
    const { configuration } = await this.reader(flags).configuration();
    const configured = configuration.nodes.find((each) => each.name === node || each.id === node);
    const value = configured && findInBlocks(configured.utilization, name);
    if (value === undefined)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: `capacity ${name} of`, id: node });
    this.printLines(value);
    return { value };
  }
}
