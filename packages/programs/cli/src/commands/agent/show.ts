import { describeAgent, seconds, wrapText } from '@holdfast/admin';
import { useLocalAgents } from '@holdfast/crmsh-pcs';
import type { AgentMetadata, AgentParameter } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class AgentShow extends HoldfastCommand {
  static override summary = 'Show the description, parameters and recommended timeouts of an agent.';
  static override examples = ['<%= config.bin %> agent show ocf:heartbeat:IPaddr2'];
  static override args = {
    agent: Args.string({ description: 'Agent name; the prefix ocf:heartbeat: is optional', required: true }),
  };

  override async run(): Promise<AgentMetadata> {
    const { args, flags } = await this.parse(AgentShow);
    const client = useLocalAgents(this.client(flags), this.fileOf(flags));
    const metadata = await describeAgent(client, args.agent);
    const { name, shortText, longText, parameters, actions } = metadata;
    this.printLines(`${shortText || name} (${args.agent})`, '', ...paragraph(longText, ''));
    this.printLines('', 'Parameters (*: required, []: default):');
    for (const each of parameters) this.printLines('', `${headOf(each)}`, ...paragraph(textOf(each), '    '));
    this.printLines('', 'Operation defaults (recommended minimum):', '');
    for (const { name: action, timeoutMs, intervalMs, role } of actions) {
      const times = [
        timeoutMs === undefined ? '' : ` timeout=${seconds(timeoutMs)}`,
        intervalMs === undefined ? '' : ` interval=${seconds(intervalMs)}`,
        role === undefined ? '' : ` role=${role}`,
      ];
      this.printLines(`    ${action}${times.join('')}`);
    }
    return metadata;
  }
}

function headOf({ name, required, type, default: value }: AgentParameter): string {
  return `${name}${required ? '*' : ''} (${type}${value === undefined ? '' : `, [${value}]`})`;
}

function textOf({ shortText, longText }: AgentParameter): string {
  return longText || shortText;
}

function paragraph(text: string, indent: string): string[] {
  const words = text.trim().replace(/\s+/g, ' ');
  return words === '' ? [] : wrapText(words, 96).map((line) => indent + line);
}
