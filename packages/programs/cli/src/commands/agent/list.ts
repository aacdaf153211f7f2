import { installedAgents } from '@holdfast/admin';
import { type AgentQuery, formatAgentQuery, parseAgentQuery, useLocalAgents } from '@holdfast/crmsh-pcs';
import { EXIT } from '@holdfast/model';
import { formatTable } from '@holdfast/text';
import { Args, Flags } from '@oclif/core';
import { type ConnectionFlags, HoldfastCommand } from '../../command/holdfast-command.ts';

interface AgentAvailability {
  readonly agent: string;
  readonly on: readonly string[];
  readonly missing: readonly string[];
}

export class AgentList extends HoldfastCommand {
  static override summary = 'List the agents installed on this host.';
  static override examples = [
    '<%= config.bin %> agent list',
    '<%= config.bin %> agent list ocf:heartbeat',
    '<%= config.bin %> agent list Dummy',
    '<%= config.bin %> agent list ocf:acme:counter --members',
  ];
  static override args = {
    part: Args.string({ description: 'Filter by CLASS, CLASS:PROVIDER or agent name (default: all agents)' }),
  };
  static override flags = {
    members: Flags.boolean({ description: 'Show which nodes have each agent installed', default: false }),
  };

  override async run(): Promise<readonly string[] | readonly AgentAvailability[]> {
    const { args, flags } = await this.parse(AgentList);
    const part = args.part ?? '';
    const query = parseAgentQuery(part);
    if (query) return this.#listAsCrmsh(query, flags);
    const wanted = part.split(':').filter((each) => each !== '');
    const client = useLocalAgents(this.client(flags), this.fileOf(flags));
    const agents = (await installedAgents(client)).filter((agent) => {
      const parts = agent.split(':');
      return wanted.every((each) => parts.includes(each));
    });
    if (flags.members) {
      // An agent that is installed only on other nodes can still be checked by its full name.
      return this.#listByNode(agents.length === 0 && wanted.length > 1 ? [part] : agents, flags);
    }
    this.printLines(...agents);
    return agents;
  }

  async #listAsCrmsh(query: AgentQuery, flags: ConnectionFlags): Promise<readonly string[]> {
    const client = useLocalAgents(this.client(flags), this.fileOf(flags));
    const lines = formatAgentQuery(query, await installedAgents(client));
    this.printLines(...lines);
    return lines;
  }

  /** Lists the nodes that have each agent. Exits with an error if any node lacks an agent, so scripts can poll. */
  async #listByNode(
    agents: readonly string[],
    flags: ConnectionFlags,
  ): Promise<readonly AgentAvailability[]> {
    const { machines, unheard } = await this.client(flags).machines(agents);
    const availability = agents.map((agent) => {
      const has = (on: boolean) =>
        machines.filter(({ missing }) => missing.includes(agent) !== on).map(({ node }) => node);
      return { agent, on: has(true), missing: has(false) };
    });
    const rows = availability.map(({ agent, on, missing }) => {
      const lack =
        missing.length === 0 ? '' : `${on.length === 0 ? '' : '; '}missing on ${missing.join(' ')}`;
      return [agent, `${on.join(' ')}${lack}`];
    });
    for (const line of formatTable(rows)) this.printLines(line);
    if (unheard.length > 0) this.logToStderr(`no response from ${unheard.join(', ')}`);
    if (unheard.length > 0 || availability.some(({ missing }) => missing.length > 0))
      process.exitCode = EXIT.error;
    return availability;
  }
}
