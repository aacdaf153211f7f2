import { Command } from '@oclif/core';
import { HoldfastHelp } from '../help/holdfast-help.ts';

export class HelpCommand extends Command {
  static override summary = 'List the commands, or show the help for a command or statement.';
  static override examples = ['<%= config.bin %> help resource move', '<%= config.bin %> help primitive'];
  static override strict = false;
  static override usage = 'help [COMMAND]...';

  override async run(): Promise<void> {
    const words = this.argv.filter((each) => !each.startsWith('-'));
    await new HoldfastHelp(this.config).showHelp(words.length > 0 ? [words.join(':')] : []);
  }
}
