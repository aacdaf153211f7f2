import { clusterTimeMs, type EditResult } from '@holdfast/admin';
import { setNodeSwitch } from '@holdfast/formats';
import { forText, MAINTENANCE_FLAGS, maintenanceEnd } from '../../command/duration-flag.ts';
import { NODE_ARGS, NodeEditCommand } from '../../command/node-edit-command.ts';

export class NodeMaintenance extends NodeEditCommand {
  static override summary = 'Put a node in maintenance mode.';
  static override description =
    'The cluster does not start, stop or monitor resources on the node until you run "node ready".';
  static override examples = ['<%= config.bin %> node maintenance n2 --for 30m'];
  static override args = NODE_ARGS;
  static override flags = MAINTENANCE_FLAGS;

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(NodeMaintenance);
    const until = maintenanceEnd(flags.for, true, await clusterTimeMs(this.client(flags)));
    const node = await this.nodeNamed(flags, args.node);
    await this.guardExpiringTickets(flags, { node });
    return this.change(
      flags,
      (draft) => setNodeSwitch(draft, node, 'maintenance', true, until),
      `${node}: maintenance mode on${forText(flags.for)}`,
    );
  }
}
