import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class DrillStop extends HoldfastCommand {
  static override summary =
    'Stop a running drill and restore the previous state, or delete a scheduled drill.';
  static override examples = ['<%= config.bin %> drill stop NAME'];
  static override args = {
    name: Args.string({
      description: 'Drill name from "drill list"',
      required: true,
    }),
  };

  override async run(): Promise<{ stopped: string }> {
    const { args, flags } = await this.parse(DrillStop);
    await this.client(flags).stopDrill(args.name);
    this.printLines(`${args.name}: stopped`);
    return { stopped: args.name };
  }
}
