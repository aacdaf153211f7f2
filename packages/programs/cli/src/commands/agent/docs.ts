import { basename } from 'node:path';
import { describeAgent } from '@holdfast/admin';
import { useLocalAgents } from '@holdfast/crmsh-pcs';
import type { AgentMetadata } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { agentMarkdown } from '../../agents/agent-markdown.ts';
import { AgentProgram } from '../../agents/agent-program.ts';
import { type ConnectionFlags, HoldfastCommand } from '../../command/holdfast-command.ts';

export class AgentDocs extends HoldfastCommand {
  static override summary = 'Generate Markdown documentation from the metadata of an agent.';
  static override examples = [
    '<%= config.bin %> agent docs dist/counter --provider acme > README.md',
    '<%= config.bin %> agent docs ocf:heartbeat:IPaddr2',
  ];
  static override args = {
    agent: Args.string({
      description: 'Name of an installed agent, or path of an agent file',
      required: true,
    }),
  };
  static override flags = {
    provider: Flags.string({
      helpValue: 'NAME',
      description: 'OCF provider under which the agent file will be installed',
      default: 'PROVIDER',
    }),
  };

  override async run(): Promise<{ page: string }> {
    const { args, flags } = await this.parse(AgentDocs);
    const isFile = args.agent.includes('/');
    const name = isFile ? `ocf:${flags.provider}:${basename(args.agent)}` : args.agent;
    const page = agentMarkdown(name, await this.#metadata(args.agent, isFile, flags));
    this.printLines(page.trimEnd());
    return { page };
  }

  async #metadata(agent: string, isFile: boolean, flags: ConnectionFlags): Promise<AgentMetadata> {
    if (!isFile) return describeAgent(useLocalAgents(this.client(flags), this.fileOf(flags)), agent);
    const program = new AgentProgram({ file: agent, parameters: {} });
    try {
      const problem = program.fileProblem();
      if (problem !== undefined) throw new HoldfastError('USAGE', { problem });
      const read = await program.metadata();
      if (read.ok) return read.metadata;
      throw new HoldfastError('USAGE', { problem: `cannot read the metadata: ${read.problem}` });
    } finally {
      program.close();
    }
  }
}
