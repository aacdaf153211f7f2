import type { EditResult } from '@holdfast/admin';
import { setNodeSwitch } from '@holdfast/formats';
import { NODE_ARGS, NodeEditCommand } from '../../command/node-edit-command.ts';

/** `holdfast node maintenance [NODE]`. */
export class NodeMaintenance extends NodeEditCommand {
  static override summary = 'Leave everything on a node alone, also its monitors.';
  static override args = NODE_ARGS;

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(NodeMaintenance);
    const node = await this.nodeNamed(flags, args.node);
    return this.change(
      flags,
      (draft) => setNodeSwitch(draft, node, 'maintenance', true),
      `${node}: maintenance`,
    );
  }
}
