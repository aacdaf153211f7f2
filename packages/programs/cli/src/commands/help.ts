import { Command, Help } from '@oclif/core';

export class HelpCommand extends Command {
  static override summary = 'List the commands, or show the help for one command.';
  static override examples = ['<%= config.bin %> help resource move'];
  static override strict = false;
  static override usage = 'help [COMMAND]...';

  override async run(): Promise<void> {
    const words = this.argv.filter((each) => !each.startsWith('-'));
    await new Help(this.config).showHelp(words.length > 0 ? [words.join(':')] : []);
  }
}
