import { relative } from 'node:path';
import { Args, Flags } from '@oclif/core';
import { buildAgent } from '../../agents/build-agent.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast agent build [FILE]`. */
export class AgentBuild extends HoldfastCommand {
  static override summary = 'Make one executable file of an agent written with the SDK.';
  static override description =
    'It runs on every machine with Node 22 or later, under Holdfast, Pacemaker and any other manager of OCF agents.';
  static override examples = [
    '<%= config.bin %> agent build',
    '<%= config.bin %> agent build src/web.ts --out web',
  ];
  static override args = {
    file: Args.string({ description: 'its source, which calls runAgent()', default: 'agent.ts' }),
  };
  static override flags = {
    out: Flags.string({ char: 'o', description: 'file to write [default: dist/NAME beside the source]' }),
  };

  override async run(): Promise<{ file: string }> {
    const { args, flags } = await this.parse(AgentBuild);
    const file = buildAgent(args.file, flags.out);
    this.printLines(relative(process.cwd(), file));
    return { file };
  }
}
