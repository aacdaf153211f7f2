import { clusterTimeMs, type EditResult } from '@holdfast/admin';
import { setResourceMaintenance } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { forText, MAINTENANCE_FLAGS, maintenanceEnd } from '../../command/duration-flag.ts';
import { EditCommand } from '../../command/edit-command.ts';

export class ResourceMaintenance extends EditCommand {
  static override summary = 'Turn maintenance mode on or off for a resource.';
  static override description =
    'In maintenance mode, the cluster does not start, stop or monitor the resource.';
  static override examples = [
    '<%= config.bin %> resource maintenance web on --for 30m',
    '<%= config.bin %> resource maintenance web off',
  ];
  static override flags = MAINTENANCE_FLAGS;
  static override args = {
    id: Args.string({ description: 'Resource ID', required: true }),
    state: Args.string({
      description: 'Whether to turn maintenance mode on or off',
      options: ['on', 'off'],
      default: 'on',
    }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourceMaintenance);
    const on = args.state !== 'off';
    const until = maintenanceEnd(flags.for, on, await clusterTimeMs(this.client(flags)));
    if (on) await this.guardExpiringTickets(flags, { resource: args.id });
    return this.change(
      flags,
      (draft) => setResourceMaintenance(draft, args.id, on, until),
      `${args.id}: maintenance mode ${on ? 'on' : 'off'}${forText(flags.for)}`,
    );
  }
}
