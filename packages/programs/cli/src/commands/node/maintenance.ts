import { clusterTimeMs, type EditResult } from '@holdfast/admin';
import { setNodeSwitch } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { forText, MAINTENANCE_FLAGS, maintenanceEnd } from '../../command/duration-flag.ts';
import { NODE_ARGS, NodeEditCommand } from '../../command/node-edit-command.ts';

export class NodeMaintenance extends NodeEditCommand {
  static override summary = 'Turn maintenance mode on or off for a node.';
  static override description =
    'In maintenance mode, the cluster does not start, stop or monitor resources on the node.';
  static override examples = [
    '<%= config.bin %> node maintenance n2 on --for 30m',
    '<%= config.bin %> node maintenance n2 off',
  ];
  static override args = {
    ...NODE_ARGS,
    state: Args.string({
      description: 'Whether to turn maintenance mode on or off; requires NODE',
      options: ['on', 'off'],
      default: 'on',
      ignoreStdin: true,
    }),
  };
  static override flags = MAINTENANCE_FLAGS;

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(NodeMaintenance);
    const on = args.state === 'on';
    const until = maintenanceEnd(flags.for, on, await clusterTimeMs(this.client(flags)));
    const node = await this.nodeNamed(flags, args.node);
    if (on) await this.guardExpiringTickets(flags, { node });
    return this.change(
      flags,
      (draft) => setNodeSwitch(draft, node, 'maintenance', on, until),
      `${node}: maintenance mode ${args.state}${forText(flags.for)}`,
    );
  }
}
