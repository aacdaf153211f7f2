import { configurationDifference, fetchVersion, secretParameters } from '@holdfast/admin';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast configure diff N`: shows the changes since a configuration version. */
export class ConfigureDiff extends HoldfastCommand {
  static override summary = 'Show what differs between two versions of the configuration.';
  static override description =
    'Versions are the numbers of "configure versions". Values of passwords are not shown.';
  static override examples = [
    '<%= config.bin %> configure diff 17',
    '<%= config.bin %> configure diff 17 19',
  ];
  static override args = {
    from: Args.string({ description: 'the older version', required: true }),
    to: Args.string({ description: 'the newer version', default: 'now' }),
  };

  override async run(): Promise<readonly string[]> {
    const { args, flags } = await this.parse(ConfigureDiff);
    const client = this.client(flags);
    const before = await fetchVersion(client, args.from);
    const after = await fetchVersion(client, args.to);
    const lines = configurationDifference(before, after, await secretParameters(client, before, after));
    this.printLines(...(lines.length > 0 ? lines : ['they are the same']));
    return lines;
  }
}
