import type { AgentDescription, AgentsReport, AgentsRequest } from '@holdfast/protocol';

export interface AgentDirectoryOptions {
  /** This node's name. */
  readonly node: string;
  /** Returns those of the given agents that are not installed on this host. */
  readonly missing: (agents: readonly string[]) => readonly string[];
  /** Returns the metadata of agents installed on this host. */
  readonly describe: (agents: readonly string[]) => Promise<readonly AgentDescription[]>;
  /** Returns the names of all agents installed on this host. */
  readonly installed: () => readonly string[];
  /** Returns the names of the other nodes. */
  readonly others: () => readonly string[];
  /** Queries another node. Rejects if it does not respond. */
  readonly ask: (member: string, request: AgentsRequest) => Promise<AgentsReport>;
}

interface Kept {
  readonly description: AgentDescription;
  readonly untilMs: number;
}

/** How long metadata from other nodes is cached. It must expire, as only local changes can be detected. */
const KEEP_MS = 10 * 60_000;

/** Looks up agent metadata on this host, and on other nodes for agents that are not installed here. */
export class AgentDirectory {
  readonly #options: AgentDirectoryOptions;
  readonly #elsewhere = new Map<string, Kept>();

  constructor(options: AgentDirectoryOptions) {
    this.#options = options;
  }

  /** Reports on the agents of this host only. */
  async ofThisMachine({ agents, describe = false }: AgentsRequest): Promise<AgentsReport> {
    const { node, missing } = this.#options;
    const report = { node, missing: missing(agents) };
    return describe ? { ...report, descriptions: await this.#options.describe(agents) } : report;
  }

  /** Reports on this host's agents and, with `describe`, fetches missing metadata from other nodes. */
  async ofCluster(request: AgentsRequest): Promise<AgentsReport> {
    const own = await this.ofThisMachine(request);
    if (!request.describe) return own;
    const wanted = own.missing.filter((agent) => /^(ocf|stonith):/.test(agent));
    const kept = wanted.flatMap((agent) => this.#kept(agent) ?? []);
    const found = new Map(kept.map((each) => [each.agent, each]));
    const unheard = await this.#askOthers(
      wanted.filter((agent) => !found.has(agent)),
      found,
    );
    const descriptions = [...(own.descriptions ?? []), ...found.values()];
    const report = { ...own, descriptions, unheard };
    return found.size < wanted.length ? { ...report, installed: this.#options.installed() } : report;
  }

  #kept(agent: string): AgentDescription | undefined {
    const kept = this.#elsewhere.get(agent);
    return kept !== undefined && kept.untilMs > performance.now() ? kept.description : undefined;
  }

  /** Queries the other nodes and adds the results to `found`. Returns the nodes that did not respond. */
  async #askOthers(agents: readonly string[], found: Map<string, AgentDescription>): Promise<string[]> {
    if (agents.length === 0) return [];
    const { others, ask } = this.#options;
    const unheard: string[] = [];
    const answers = others().map(async (member) => {
      try {
        const { descriptions } = await ask(member, { agents, describe: true });
        if (descriptions === undefined) unheard.push(member);
        for (const each of descriptions ?? []) {
          found.set(each.agent, each);
          this.#elsewhere.set(each.agent, { description: each, untilMs: performance.now() + KEEP_MS });
        }
      } catch {
        unheard.push(member);
      }
    });
    await Promise.all(answers);
    return unheard.sort();
  }
}
