import type { AgentDescription, AgentsReport, AgentsRequest } from '@holdfast/protocol';

export interface AgentDirectoryOptions {
  readonly node: string;
  /** Returns those of the given agents that are not installed on this host. */
  readonly missing: (agents: readonly string[]) => readonly string[] | Promise<readonly string[]>;
  /** Returns the metadata of agents installed on this host. */
  readonly describe: (agents: readonly string[]) => Promise<readonly AgentDescription[]>;
  /** Returns the names of all agents installed on this host. */
  readonly installed: () => readonly string[];
  /** Returns the names of the other nodes. */
  readonly others: () => readonly string[];
  /** Queries another node. Rejects if it does not respond. */
  readonly queryPeer: (member: string, request: AgentsRequest) => Promise<AgentsReport>;
}

interface CacheEntry {
  readonly description: AgentDescription;
  readonly untilMs: number;
}

/** How long metadata from other nodes is cached. It must expire, as only local changes can be detected. */
const CACHE_MS = 10 * 60_000;

/** Looks up agent metadata on this host, and on other nodes for agents that are not installed here. */
export class AgentDirectory {
  readonly #options: AgentDirectoryOptions;
  readonly #remoteCache = new Map<string, CacheEntry>();

  constructor(options: AgentDirectoryOptions) {
    this.#options = options;
  }

  /** Reports on the agents of this host only. */
  async ofThisMachine({ agents, describe = false }: AgentsRequest): Promise<AgentsReport> {
    const { node, missing } = this.#options;
    const report = { node, missing: await missing(agents) };
    return describe ? { ...report, descriptions: await this.#options.describe(agents) } : report;
  }

  /** Reports on this host's agents and, with `describe`, fetches missing metadata from other nodes. */
  async ofCluster(request: AgentsRequest): Promise<AgentsReport> {
    const own = await this.ofThisMachine(request);
    if (!request.describe) return own;
    const wanted = own.missing.filter((agent) => /^(ocf|stonith):/.test(agent));
    const cached = wanted.flatMap((agent) => this.#cached(agent) ?? []);
    const found = new Map(cached.map((each) => [each.agent, each]));
    const unheard = await this.#queryPeers(
      wanted.filter((agent) => !found.has(agent)),
      found,
    );
    const descriptions = [...(own.descriptions ?? []), ...found.values()];
    const report = { ...own, descriptions, unheard };
    return found.size < wanted.length ? { ...report, installed: this.#options.installed() } : report;
  }

  #cached(agent: string): AgentDescription | undefined {
    const cached = this.#remoteCache.get(agent);
    return cached !== undefined && cached.untilMs > performance.now() ? cached.description : undefined;
  }

  /** Queries the other nodes and adds the results to `found`. Returns the nodes that did not respond. */
  async #queryPeers(agents: readonly string[], found: Map<string, AgentDescription>): Promise<string[]> {
    if (agents.length === 0) return [];
    const { others, queryPeer } = this.#options;
    const unheard: string[] = [];
    const queries = others().map(async (member) => {
      try {
        const { descriptions } = await queryPeer(member, { agents, describe: true });
        if (descriptions === undefined) unheard.push(member);
        for (const each of descriptions ?? []) {
          found.set(each.agent, each);
          this.#remoteCache.set(each.agent, { description: each, untilMs: performance.now() + CACHE_MS });
        }
      } catch {
        unheard.push(member);
      }
    });
    await Promise.all(queries);
    return unheard.sort();
  }
}
