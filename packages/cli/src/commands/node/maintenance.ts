import type { EditResult } from '@holdfast/admin';
import { setNodeSwitch } from '@holdfast/formats';
import { NODE_ARGS, NodeEditCommand } from '../../command/node-edit-command.ts';

/** `holdfast node maintenance [NODE]`. */
export class NodeMaintenance extends NodeEditCommand {
  static override summary = 'Put a node in maintenance mode.';
  static override description =
    'The cluster does not start, stop or monitor resources on the node until you run "node ready".';
  static override args = NODE_ARGS;

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(NodeMaintenance);
    const node = await this.nodeNamed(flags, args.node);
    return this.change(
      flags,
      (draft) => setNodeSwitch(draft, node, 'maintenance', true),
      `${node}: maintenance mode on`,
    );
  }
}
