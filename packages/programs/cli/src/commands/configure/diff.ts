import { existsSync } from 'node:fs';
import { ConfigurationFiles, configurationDifference, fetchVersion, secretParameters } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { HoldfastError, type RevisionedConfiguration } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

type Read = () => Promise<RevisionedConfiguration>;

const VERSION = /^(v?\d+|now)$/;

export class ConfigureDiff extends HoldfastCommand {
  static override summary = 'Compare two versions of the configuration, or the configuration with files.';
  static override description =
    '"configure versions" lists the version numbers. For a file or a directory, the command shows what "configure ' +
    'apply" would change. Write ./17 for a file whose name is a number. Passwords are hidden.';
  static override examples = [
    '<%= config.bin %> configure diff 17',
    '<%= config.bin %> configure diff 17 19',
    '<%= config.bin %> configure diff shop.crm',
  ];
  static override args = {
    from: Args.string({
      description: 'Older version number; or a file, a directory, or "-" for standard input',
      required: true,
      ignoreStdin: true,
    }),
    to: Args.string({
      description: 'Newer version number, or "now" for the current configuration',
      default: 'now',
      ignoreStdin: true,
    }),
  };

  #files: ConfigurationFiles | undefined;

  override async run(): Promise<readonly string[]> {
    const { args, flags } = await this.parse(ConfigureDiff);
    const client = this.client(flags);
    const reader = this.reader(flags);
    const read = () => reader.configuration();
    const lines = VERSION.test(args.from)
      ? await compareVersions(client, read, args.from, args.to)
      : await this.#compareFiles(client, read, args.from, args.to);
    this.printLines(...(lines.length > 0 ? lines : ['no differences']));
    return lines;
  }

  async #compareFiles(
    client: ControlClient,
    read: Read,
    path: string,
    to: string,
  ): Promise<readonly string[]> {
    if (path !== '-' && !existsSync(path))
      throw new HoldfastError('USAGE', {
        problem: `"${path}" is not a file, a directory, or a number from "holdfast configure versions"`,
      });
    if (to !== 'now')
      throw new HoldfastError('USAGE', {
        problem:
          'files can be compared only with the current configuration; to compare several, name their directory',
      });
    this.#files = new ConfigurationFiles(path);
    const { difference, notes } = await this.#files.compare(client, read);
    for (const note of notes) this.logToStderr(`note: ${note}`);
    return difference;
  }

  protected override async catch(error: Error): Promise<void> {
    const located = error instanceof HoldfastError ? this.#files?.locate(error) : undefined;
    this.sourceText = located?.text;
    return super.catch(located?.error ?? error);
  }
}

async function compareVersions(
  client: ControlClient,
  read: Read,
  from: string,
  to: string,
): Promise<string[]> {
  const before = await fetchVersion(client, from, read);
  const after = await fetchVersion(client, to, read);
  return configurationDifference(before, after, await secretParameters(client, before, after));
}
