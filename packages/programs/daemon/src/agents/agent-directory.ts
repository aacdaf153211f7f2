import { codec } from '@holdfast/model';
import type { AgentDescription, AgentsReport, AgentsRequest, UnreadableAgent } from '@holdfast/protocol';
import { knownEntries } from '../peers/peer-json.ts';
import type { PeerService, PeerServiceClient, PeerServices } from '../peers/peer-services.ts';

const { anything, flag, lenient, list, nullable, optional, string, text } = codec;

const MAX_AGENTS = 1000;
const REQUEST = lenient({ agents: list(text, MAX_AGENTS), describe: optional(flag), check: optional(flag) });
const REPORT = lenient({
  node: text,
  missing: list(text),
  descriptions: optional(list(anything)),
  unreadable: optional(list(anything)),
});
const DESCRIPTION = lenient({ agent: text, metadata: nullable(string(0, Infinity)), reads: list(text) });
const UNREADABLE = lenient({ agent: text, node: text, problem: text, cannotRun: flag });

const SERVICE: PeerService<AgentsRequest, AgentsReport> = {
  protocol: '/holdfast/agents/1',
  request: REQUEST,
  response: {
    decode(json, depth) {
      const { node, missing, descriptions = [], unreadable = [] } = REPORT.decode(json, depth);
      return {
        node,
        missing,
        descriptions: knownEntries(DESCRIPTION, descriptions),
        unreadable: knownEntries(UNREADABLE, unreadable),
      };
    },
  },
  // A user is waiting and can do without the result. A check outlasts the two attempts at a fence agent that hangs.
  timeoutMs: ({ check }) => (check ? 15_000 : 3000),
};

export interface AgentDirectoryOptions {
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
  readonly #node: string;
  readonly #client: PeerServiceClient<AgentsRequest, AgentsReport>;

  constructor(services: PeerServices, options: AgentDirectoryOptions) {
    this.#options = options;
    this.#node = services.self;
    this.#client = services.offer(SERVICE, (request) => this.#ofThisHost(request));
  }

  /** Reports on the agents of this host only. */
  async #ofThisHost({ agents, describe = false, check = false }: AgentsRequest): Promise<AgentsReport> {
    const node = this.#node;
    const report = { node, missing: await this.#options.missing(agents) };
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
    const own = await this.#ofThisHost(request);
    if (!request.describe) return own;
    const wanted = own.missing.filter((agent) => /^(ocf|stonith):/.test(agent));
    const cached = wanted.flatMap((agent) => this.#cached(agent) ?? []);
    const found = new Map(cached.map((each) => [each.agent, each]));
    const agents = wanted.filter((agent) => !found.has(agent));
    const others = agents.length === 0 ? [] : this.#options.others();
    const { responses: reports, unheard } = await this.#client.askAll(others, { agents, describe: true });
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
    const [own, { responses: reports, unheard }] = await Promise.all([
      this.#ofThisHost(request),
      this.#client.askAll(this.#options.others(), { agents: request.agents, check: true }),
    ]);
    return { ...own, unheard, unreadable: [own, ...reports].flatMap(({ unreadable = [] }) => unreadable) };
  }
}
