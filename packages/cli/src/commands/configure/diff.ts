import { configurationDifference, fetchVersion, secretParameters } from '@holdfast/admin';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast configure diff N`: shows the changes since a configuration version. */
export class ConfigureDiff extends HoldfastCommand {
  static override summary = 'Compare two versions of the configuration.';
  static override description = '"configure versions" lists the version numbers. Passwords are hidden.';
  static override examples = [
    '<%= config.bin %> configure diff 17',
    '<%= config.bin %> configure diff 17 19',
  ];
  static override args = {
    from: Args.string({ description: 'Older version number', required: true }),
    to: Args.string({
      description: 'Newer version number, or "now" for the current configuration',
      default: 'now',
    }),
  };

  override async run(): Promise<readonly string[]> {
    const { args, flags } = await this.parse(ConfigureDiff);
    const client = this.client(flags);
    const before = await fetchVersion(client, args.from);
    const after = await fetchVersion(client, args.to);
    const lines = configurationDifference(before, after, await secretParameters(client, before, after));
    this.printLines(...(lines.length > 0 ? lines : ['no differences']));
    return lines;
  }
}
