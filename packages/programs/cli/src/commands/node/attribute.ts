import type { EditResult } from '@holdfast/admin';
import { findInBlocks, setNodeAttribute } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { NodeEditCommand } from '../../command/node-edit-command.ts';
import { NODE_VALUE_ARGS, wantedValue } from '../../command/node-value.ts';

export class NodeAttribute extends NodeEditCommand {
  static override summary = 'Set, show or delete a permanent attribute of a node.';
  static override examples = [
    '<%= config.bin %> node attribute n1 set rack a',
    '<%= config.bin %> node attribute n1 show rack',
  ];
  static override usage = 'node attribute NODE set|show|delete NAME [VALUE]';
  static override args = NODE_VALUE_ARGS;

  override async run(): Promise<EditResult | { value: string }> {
    const { args, flags } = await this.parse(NodeAttribute);
    const { action, name } = args;
    const { configuration } = await (action === 'show'
      ? this.reader(flags).configuration()
      : this.baseConfiguration(flags));
    // A node may be configured, by name or id, without being a member.
    const isConfigured = configuration.nodes.some((each) => each.name === args.node || each.id === args.node);
    const node = isConfigured ? args.node : await this.nodeNamed(flags, args.node);
    if (action === 'show') {
      const configured = configuration.nodes.find((each) => each.name === node || each.id === node);
      const found = configured && findInBlocks(configured.attributes, name);
      if (found === undefined)
        throw new HoldfastError('NO_SUCH_OBJECT', { kind: `attribute ${name} of`, id: node });
      this.printLines(found);
      return { value: found };
    }
    const wanted = wantedValue(args);
    return this.change(flags, (draft) => setNodeAttribute(draft, node, name, wanted), 'done');
  }
}
