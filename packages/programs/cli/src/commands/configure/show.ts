import {
  restrictStandardOutput,
  secretParameters,
  showConfiguration,
  showXml,
  writePrivateFile,
} from '@holdfast/admin';
import { configurationToJson, withoutSecrets } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class ConfigureShow extends HoldfastCommand {
  static override summary = 'Show the configuration or selected objects.';
  static override description =
    'Select objects by ID, type:TYPE, tag:TAG or related:ID, and combine selectors with "and" to narrow the ' +
    'selection. Passwords are hidden on a terminal. Output to a file or pipe includes them, so that it can be ' +
    'loaded again. Such a file is made readable only by its owner.';
  static override examples = [
    '<%= config.bin %> configure show',
    '<%= config.bin %> configure show type:order',
    '<%= config.bin %> configure show xml',
    '<%= config.bin %> configure show --out backup.crm',
  ];
  static override strict = false;
  static override usage = 'configure show [xml] [ID|type:TYPE|tag:TAG|related:ID]...';
  static override flags = {
    secrets: Flags.boolean({ description: 'Show passwords even on a terminal', default: false }),
    out: Flags.string({
      description: 'Write to this file, which is private from its creation',
      helpValue: 'FILE',
      exclusive: ['json'],
    }),
  };

  override async run(): Promise<unknown> {
    const { argv, flags } = await this.parse(ConfigureShow);
    const client = this.client(flags);
    const { configuration: whole, counter } = await this.reader(flags).configuration();
    const words = argv.map(String);
    const hide = process.stdout.isTTY === true && !flags.secrets && flags.out === undefined;
    const configuration = hide ? withoutSecrets(whole, await secretParameters(client, whole)) : whole;
    const text =
      words[0] === 'xml'
        ? showXml(configuration, words.slice(1), configuration, counter)
        : showConfiguration(configuration, { words });
    if (flags.out === undefined) {
      restrictStandardOutput();
      if (text !== '') this.log(text.trimEnd());
    } else writePrivateFile(flags.out, text);
    return configurationToJson(configuration);
  }
}
