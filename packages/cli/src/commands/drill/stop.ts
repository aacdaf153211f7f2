import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast drill stop NAME`. */
export class DrillStop extends HoldfastCommand {
  static override summary = 'End a drill and put everything back, or take one from the calendar.';
  static override aliases = ['drill:delete'];
  static override args = { name: Args.string({ description: 'as in "drill list"', required: true }) };

  override async run(): Promise<{ stopped: string }> {
    const { args, flags } = await this.parse(DrillStop);
    await this.client(flags).stopDrill(args.name);
    this.printLines(`${args.name}: stopped`);
    return { stopped: args.name };
  }
}
