import { fetchVersions, readTime, timeText, type Version } from '@holdfast/admin';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast configure versions`: lists the committed configuration versions. */
export class ConfigureVersions extends HoldfastCommand {
  static override summary = 'List the versions of the configuration: each change made one.';
  static override examples = [
    '<%= config.bin %> configure versions',
    '<%= config.bin %> configure versions --since yesterday',
  ];
  static override flags = {
    since: Flags.string({ description: 'from this time on, as in "history"; all that are kept without it' }),
    last: Flags.integer({ description: 'only that many, the newest', min: 1, default: 50 }),
  };

  override async run(): Promise<readonly Version[]> {
    const { flags } = await this.parse(ConfigureVersions);
    const sinceMs = flags.since === undefined ? 0 : readTime(flags.since, Date.now());
    const versions = (await fetchVersions(this.client(flags), sinceMs)).slice(-flags.last);
    for (const { version, atMs, who, reason, difference } of versions) {
      this.printLines(`${String(version).padStart(5)}  ${timeText(atMs)}  ${who}${reason && `: ${reason}`}`);
      this.printLines(...difference.map((line) => `         ${line}`));
    }
    if (versions.length === 0) this.printLines('no change is kept');
    return versions;
  }
}
