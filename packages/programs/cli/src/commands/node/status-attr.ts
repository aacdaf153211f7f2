import { findInBlocks } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { NODE_VALUE_ARGS, wantedValue } from '../../command/node-value.ts';

export class NodeStatusAttribute extends HoldfastCommand {
  static override summary =
    'Set, show or delete a transient node attribute, which lasts until the node restarts.';
  static override examples = ['<%= config.bin %> node status-attr n1 set uplink down'];
  static override usage = 'node status-attr NODE set|show|delete NAME [VALUE]';
  static override args = NODE_VALUE_ARGS;

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(NodeStatusAttribute);
    const { node, action, name } = args;
    const client = this.client(flags);
    if (action !== 'show') {
      await client.attribute({ node, name, value: wantedValue(args), lifetime: 'reboot' });
      this.printLines('done');
      return undefined;
    }
    const state = (await this.reader(flags).state())?.status.nodes.find((each) => each.name === node);
    const value = state && findInBlocks(state.transientAttributes, name);
    if (value === undefined)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: `attribute ${name} of`, id: node });
    this.printLines(value);
    return { value };
  }
}
