import { codec, WATCHDOG_KINDS } from '@holdfast/model';
import {
  type MachineFacts,
  type MachineReport,
  type MachinesReport,
  UNIT_RISK_KINDS,
  WATCHDOG_PROBLEMS,
  type WatchdogProblem,
} from '@holdfast/protocol';
import { isHostAndPort } from '../configuration/local-configuration.ts';
import { knownEntries } from '../peers/peer-json.ts';
import type { PeerService, PeerServiceClient, PeerServices } from '../peers/peer-services.ts';
import { readSecretsReport } from '../secrets/check-secrets.ts';
import { INSPECT_TIMEOUT_MS } from './inspect-data.ts';
import { platformNamed } from './platform.ts';
import { redisRiskIn } from './redis-persistence.ts';

/** The agents that a host should have, and the optional checks that it is to run. */
export interface MachineQuery {
  readonly agents: readonly string[];
  readonly secrets?: boolean;
  readonly inspect?: string;
}

export interface MachineDirectoryOptions {
  /** Returns information about this host, including which of the given agents it lacks. */
  readonly facts: (agents: readonly string[]) => MachineFacts | Promise<MachineFacts>;
  /** Checks the secrets that the configuration refers to. */
  readonly secrets: () => Promise<MachineFacts['secrets']>;
  /** Returns the report of a database's agent on this host's data. */
  readonly inspect: (resource: string) => Promise<string>;
  /** Returns the names of the other nodes. */
  readonly others: () => readonly string[];
}

const {
  accepts,
  anything,
  flag,
  lenient,
  list,
  nullable,
  number,
  oneOf,
  optional,
  scalar,
  string,
  text,
  where,
} = codec;

const MAX_AGENTS = 1000;
const QUERY = lenient({ agents: list(text, MAX_AGENTS), secrets: optional(flag), inspect: optional(text) });
const FACTS = lenient({
  node: text,
  version: text,
  wallMs: number,
  missing: list(text),
  watchdog: nullable(lenient({ device: text, present: flag })),
  firewall: optional(anything),
  platform: optional(lenient({ name: text })),
  secrets: optional(anything),
  addresses: optional(list(anything)),
  unitRisks: optional(list(anything)),
  redisRisks: optional(list(anything)),
});
const ADDRESS = lenient({
  cidr: where(text, (cidr) => /^(\d{1,3}\.){3}\d{1,3}\/\d{1,2}$/.test(cidr)),
  isLink: flag,
});
const UNIT_RISK = lenient({ agent: text, kind: oneOf(...UNIT_RISK_KINDS), unit: text });
const hostAndPort = scalar<string>('must be HOST:PORT', isHostAndPort);
/** Facts that are left out if they do not have their shape. */
const DETAILS: { readonly [K in keyof MachineFacts]?: codec.Codec<MachineFacts[K]> } = {
  // The address ends up in the head of a dashboard page, so it must be strictly `host:port`.
  dashboard: hostAndPort,
  timing: lenient({ heartbeatIntervalMs: number, detectionTimeoutMs: number }),
  uptime: lenient({ hostMs: number, daemonMs: number }),
  bootId: text,
  watchdogs: list(
    lenient({
      path: optional(text),
      driver: string(0, 100),
      kind: oneOf(...WATCHDOG_KINDS),
      problem: optional(oneOf(...(Object.keys(WATCHDOG_PROBLEMS) as WatchdogProblem[]))),
      isRunning: optional(flag),
      armedFor: optional(oneOf(...WATCHDOG_KINDS)),
    }),
  ),
  selinux: lenient({ domain: text, isEnforcing: flag }),
  noLargePacketsTo: list(text),
  noDatagramsFrom: list(text),
  unrecordedAddresses: list(hostAndPort),
  lossyLinks: list(lenient({ peer: text, link: number })),
  data: string(0, Infinity),
};

const SERVICE: PeerService<MachineQuery, MachineFacts> = {
  protocol: '/holdfast/machine/1',
  request: QUERY,
  response: { decode: readFacts },
  // A user is waiting and can do without the result.
  timeoutMs: ({ inspect }) => 3000 + (inspect === undefined ? 0 : INSPECT_TIMEOUT_MS),
};

/** Collects host information from all nodes, for `holdfast cluster check`. */
export class MachineDirectory {
  readonly #options: MachineDirectoryOptions;
  readonly #client: PeerServiceClient<MachineQuery, MachineFacts>;

  constructor(services: PeerServices, options: MachineDirectoryOptions) {
    this.#options = options;
    this.#client = services.offer(SERVICE, (query) => this.#ofThisHost(query));
  }

  /** Returns information about every host that responds in time. */
  async ofCluster(query: MachineQuery): Promise<MachinesReport> {
    const others = this.#options.others().toSorted();
    const [reports, own] = await Promise.all([
      Promise.all(others.map((node) => this.#query(node, query))),
      this.#ofThisHost(query),
    ]);
    const machines = [{ ...own, clockAheadMs: 0, clockErrorMs: 0 }, ...reports.flatMap((each) => each ?? [])];
    machines.sort((a, b) => (a.node < b.node ? -1 : 1));
    return { machines, unheard: others.filter((_, index) => !reports[index]) };
  }

  /** Returns the IPv4 addresses of another node in CIDR notation. Rejects if it does not respond. */
  async addressesOf(node: string): Promise<string[]> {
    const facts = await this.#client.ask(node, { agents: [] });
    if (!facts) throw new Error(`${node} did not respond`);
    return (facts.addresses ?? []).map(({ cidr }) => cidr);
  }

  async #ofThisHost(query: MachineQuery): Promise<MachineFacts> {
    const secrets = query.secrets ? await this.#options.secrets() : undefined;
    const data = query.inspect === undefined ? undefined : await this.#options.inspect(query.inspect);
    return {
      ...(await this.#options.facts(query.agents)),
      ...(secrets && { secrets }),
      ...(data && { data }),
    };
  }

  /** Queries a node and estimates its clock offset, assuming its clock was read halfway through the request. */
  async #query(node: string, request: MachineQuery): Promise<MachineReport | undefined> {
    const sentMs = Date.now();
    const facts = await this.#client.ask(node, request);
    if (!facts) return undefined;
    const clockErrorMs = (Date.now() - sentMs) / 2;
    return { ...facts, clockAheadMs: Math.round(facts.wallMs - sentMs - clockErrorMs), clockErrorMs };
  }
}

function readFacts(json: unknown): MachineFacts {
  const facts = FACTS.decode(json, 0);
  const { node, version, wallMs, missing, watchdog, firewall, addresses, unitRisks, redisRisks } = facts;
  const secrets = readSecretsReport(facts.secrets);
  const details = Object.entries(DETAILS).flatMap(([name, shape]) => {
    const value: unknown = Reflect.get(facts, name);
    return accepts<unknown>(shape, value) ? [[name, value] as const] : [];
  });
  return {
    node,
    version,
    wallMs,
    missing,
    watchdog,
    firewall: firewall === 'firewalld' || firewall === 'ufw' ? firewall : null,
    ...Object.fromEntries(details),
    ...platformNamed(facts.platform?.name),
    ...(addresses && { addresses: knownEntries(ADDRESS, addresses) }),
    ...(unitRisks && { unitRisks: knownEntries(UNIT_RISK, unitRisks) }),
    ...(redisRisks && { redisRisks: redisRisks.flatMap(redisRiskIn) }),
    ...(secrets && { secrets }),
  };
}
