import type { EditResult } from '@holdfast/admin';
import { setNodeSwitch } from '@holdfast/formats';
import { NODE_ARGS, NodeEditCommand } from '../../command/node-edit-command.ts';

export class NodeReady extends NodeEditCommand {
  static override hidden = true;
  static override summary = 'Take a node out of maintenance mode.';
  static override examples = ['<%= config.bin %> node ready n2'];
  static override args = NODE_ARGS;

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(NodeReady);
    const node = await this.nodeNamed(flags, args.node);
    return this.change(
      flags,
      (draft) => setNodeSwitch(draft, node, 'maintenance', false),
      `${node}: maintenance mode off`,
    );
  }
}
