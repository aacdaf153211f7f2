import { relative } from 'node:path';
import { Args, Flags } from '@oclif/core';
import { buildAgent } from '../../agents/build-agent.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class AgentBuild extends HoldfastCommand {
  static override summary = 'Bundle an agent written with the SDK into one executable file.';
  static override description =
    'The file runs on any host with Node.js 26 or later, under Holdfast, Pacemaker or any other OCF resource ' +
    'manager.';
  static override examples = [
    '<%= config.bin %> agent build',
    '<%= config.bin %> agent build src/web.ts --out web',
  ];
  static override args = {
    file: Args.string({
      description: 'Source file of the agent, which calls runAgent()',
      default: 'agent.ts',
    }),
  };
  static override flags = {
    out: Flags.string({
      helpValue: 'FILE',
      char: 'o',
      description: 'Output file (default: dist/NAME next to the source file)',
    }),
  };

  override async run(): Promise<{ file: string }> {
    const { args, flags } = await this.parse(AgentBuild);
    const file = buildAgent(args.file, flags.out);
    this.printLines(relative(process.cwd(), file));
    return { file };
  }
}
