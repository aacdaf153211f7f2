import { installedAgents } from '@holdfast/admin';
import { type AgentQuestion, agentQuestion, answerInShort, tellLocalAgents } from '@holdfast/crmsh-pcs';
import { EXIT } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { type ConnectionFlags, HoldfastCommand } from '../../command/holdfast-command.ts';

/** The nodes that have an agent installed, and those that lack it. */
interface Spread {
  readonly agent: string;
  readonly on: readonly string[];
  readonly missing: readonly string[];
}

/** `holdfast agent list [WORDS]`. */
export class AgentList extends HoldfastCommand {
  static override summary = 'List the agents of this machine that can be configured.';
  static override examples = [
    '<%= config.bin %> agent list',
    '<%= config.bin %> agent list ocf:heartbeat',
    '<%= config.bin %> agent list Dummy',
    '<%= config.bin %> agent list ocf:acme:counter --members',
  ];
  static override args = {
    part: Args.string({ description: 'a class, CLASS:PROVIDER, or a name; without it, all' }),
  };
  static override flags = {
    members: Flags.boolean({ description: 'say of each on which members it is', default: false }),
  };

  override async run(): Promise<readonly string[] | readonly Spread[]> {
    const { args, flags } = await this.parse(AgentList);
    const part = args.part ?? '';
    const question = agentQuestion(part);
    if (question) return this.#inShort(question, flags);
    const wanted = part.split(':').filter((each) => each !== '');
    const client = tellLocalAgents(this.client(flags), this.fileOf(flags));
    const agents = (await installedAgents(client)).filter((agent) => {
      const parts = agent.split(':');
      return wanted.every((each) => parts.includes(each));
    });
    if (flags.members) {
      // An agent that is installed only on other nodes can still be checked by its full name.
      return this.#members(agents.length === 0 && wanted.length > 1 ? [part] : agents, flags);
    }
    this.say(...agents);
    return agents;
  }

  /** Lists agents in crmsh's output format. */
  async #inShort(question: AgentQuestion, flags: ConnectionFlags): Promise<readonly string[]> {
    const client = tellLocalAgents(this.client(flags), this.fileOf(flags));
    const lines = answerInShort(question, await installedAgents(client));
    this.say(...lines);
    return lines;
  }

  /** Lists the nodes that have each agent. Exits with an error if a node lacks one, so scripts can poll. */
  async #members(agents: readonly string[], flags: ConnectionFlags): Promise<readonly Spread[]> {
    const { machines, unheard } = await this.client(flags).machines(agents);
    const spread = agents.map((agent) => {
      const has = (on: boolean) =>
        machines.filter(({ missing }) => missing.includes(agent) !== on).map(({ node }) => node);
      return { agent, on: has(true), missing: has(false) };
    });
    const width = Math.max(...agents.map(({ length }) => length));
    for (const { agent, on, missing } of spread) {
      const lack =
        missing.length === 0 ? '' : `${on.length === 0 ? '' : '; '}missing on ${missing.join(' ')}`;
      this.say(`${agent.padEnd(width)}  ${on.join(' ')}${lack}`);
    }
    if (unheard.length > 0) this.logToStderr(`no answer from ${unheard.join(', ')}`);
    if (unheard.length > 0 || spread.some(({ missing }) => missing.length > 0)) process.exitCode = EXIT.error;
    return spread;
  }
}
