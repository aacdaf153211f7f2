import { fetchVersions, readTime, timeText, type Version } from '@holdfast/admin';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class ConfigureVersions extends HoldfastCommand {
  static override summary = 'List the versions of the configuration, with their changes and authors.';
  static override examples = [
    '<%= config.bin %> configure versions',
    '<%= config.bin %> configure versions --since yesterday',
  ];
  static override flags = {
    since: Flags.string({
      helpValue: 'TIME',
      description:
        'Show versions since this time, such as 2h (ago), yesterday or "2026-03-01 22:30" (default: all retained)',
    }),
    last: Flags.integer({
      helpValue: 'COUNT',
      description: 'Show only this many of the latest versions',
      min: 1,
      default: 50,
    }),
  };

  protected override readonly keepsJsonList = true;

  override async run(): Promise<readonly Version[]> {
    const { flags } = await this.parse(ConfigureVersions);
    const sinceMs = flags.since === undefined ? 0 : readTime(flags.since, Date.now());
    const versions = (await fetchVersions(this.client(flags), sinceMs)).slice(-flags.last);
    await this.reader(flags).checkAge();
    for (const { version, atMs, who, reason, difference } of versions) {
      this.printLines(`${String(version).padStart(5)}  ${timeText(atMs)}  ${who}${reason && `: ${reason}`}`);
      this.printLines(...difference.map((line) => `         ${line}`));
    }
    if (versions.length === 0) this.printLines('no configuration versions found');
    return versions;
  }
}
