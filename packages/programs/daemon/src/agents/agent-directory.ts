import type { AgentDescription, AgentsReport, AgentsRequest, UnreadableAgent } from '@holdfast/protocol';

export interface AgentDirectoryOptions {
  readonly node: string;
  /** Returns those of the given agents that are not installed on this host. */
  readonly missing: (agents: readonly string[]) => readonly string[] | Promise<readonly string[]>;
  /** Returns the metadata of agents installed on this host. */
  readonly describe: (agents: readonly string[]) => Promise<readonly AgentDescription[]>;
  /** Returns the agents of this host whose metadata cannot be read. With `isFresh`, no earlier result is used. */
  readonly unreadable: (
    agents: readonly string[],
    options: { readonly isFresh: boolean },
  ) => Promise<readonly Omit<UnreadableAgent, 'node'>[]>;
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

interface PeerReports {
  readonly reports: readonly AgentsReport[];
  readonly unheard: readonly string[];
}

const NO_REPORTS: PeerReports = { reports: [], unheard: [] };

/** Looks up agent metadata on this host, and on other nodes for agents that are not installed here. */
export class AgentDirectory {
  readonly #options: AgentDirectoryOptions;
  readonly #remoteCache = new Map<string, CacheEntry>();

  constructor(options: AgentDirectoryOptions) {
    this.#options = options;
  }

  /** Reports on the agents of this host only. */
  async ofThisMachine({ agents, describe = false, check = false }: AgentsRequest): Promise<AgentsReport> {
    const { node, missing } = this.#options;
    const report = { node, missing: await missing(agents) };
    if (!describe && !check) return report;
    // Concurrent requests share one run of each agent.
    const [descriptions, failures] = await Promise.all([
      describe ? this.#options.describe(agents) : undefined,
      this.#options.unreadable(agents, { isFresh: check }),
    ]);
    const unreadable = failures.map((each) => ({ ...each, node }));
    return { ...report, ...(descriptions && { descriptions }), unreadable };
  }

  /** Reports on this host's agents and, with `describe`, fetches missing metadata from other nodes. */
  async ofCluster(request: AgentsRequest): Promise<AgentsReport> {
    if (request.check) return this.#checkEverywhere(request);
    const own = await this.ofThisMachine(request);
    if (!request.describe) return own;
    const wanted = own.missing.filter((agent) => /^(ocf|stonith):/.test(agent));
    const cached = wanted.flatMap((agent) => this.#cached(agent) ?? []);
    const found = new Map(cached.map((each) => [each.agent, each]));
    const agents = wanted.filter((agent) => !found.has(agent));
    const { reports, unheard } =
      agents.length === 0 ? NO_REPORTS : await this.#queryPeers({ agents, describe: true }, 'descriptions');
    const remote = reports.flatMap(({ unreadable = [] }) => unreadable);
    for (const each of reports.flatMap(({ descriptions = [] }) => descriptions)) {
      found.set(each.agent, each);
      // A broken agent may be repaired at any moment, and its problem is reported each time.
      if (!remote.some(({ agent }) => agent === each.agent))
        this.#remoteCache.set(each.agent, { description: each, untilMs: performance.now() + CACHE_MS });
    }
    const descriptions = [...(own.descriptions ?? []), ...found.values()];
    const report = { ...own, descriptions, unheard, unreadable: [...(own.unreadable ?? []), ...remote] };
    return found.size < wanted.length ? { ...report, installed: this.#options.installed() } : report;
  }

  #cached(agent: string): AgentDescription | undefined {
    const cached = this.#remoteCache.get(agent);
    return cached !== undefined && cached.untilMs > performance.now() ? cached.description : undefined;
  }

  async #checkEverywhere(request: AgentsRequest): Promise<AgentsReport> {
    const [own, { reports, unheard }] = await Promise.all([
      this.ofThisMachine(request),
      this.#queryPeers({ agents: request.agents, check: true }, 'unreadable'),
    ]);
    return { ...own, unheard, unreadable: [own, ...reports].flatMap(({ unreadable = [] }) => unreadable) };
  }

  /** Queries the other nodes. One whose version does not report the field `needed` counts as unheard. */
  async #queryPeers(request: AgentsRequest, needed: keyof AgentsReport): Promise<PeerReports> {
    const { others, queryPeer } = this.#options;
    const reports: AgentsReport[] = [];
    const unheard: string[] = [];
    const queries = others().map(async (member) => {
      const report = await queryPeer(member, request).catch(() => undefined);
      if (report?.[needed] === undefined) unheard.push(member);
      else reports.push(report);
    });
    await Promise.all(queries);
    return { reports, unheard: unheard.sort() };
  }
}
