import { UNIT_RISK_KINDS, type UnitRisk } from '@holdfast/model';
import type { MachineFacts, MachineReport, MachinesReport, MemberTiming } from '@holdfast/protocol';
import { isHostAndPort } from '../configuration/local-configuration.ts';
import { encodeJson } from '../join/join-requests.ts';
import { isStringArray, malformed, readPeerObject } from '../member/peer-json.ts';
import { readSecretsReport } from '../secrets/check-secrets.ts';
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
  /** Queries another node. Rejects if it does not respond. */
  readonly queryPeer: (member: string, bytes: Uint8Array, inspects: boolean) => Promise<Uint8Array>;
}

const MAX_AGENTS = 1000;

/** Collects host information from all nodes, for `holdfast cluster check`. */
export class MachineDirectory {
  readonly #options: MachineDirectoryOptions;

  constructor(options: MachineDirectoryOptions) {
    this.#options = options;
  }

  /** Handles a peer's request for this host's information. @throws HoldfastError FRAME_MALFORMED */
  async handleRequest(bytes: Uint8Array): Promise<Uint8Array> {
    const { agents, secrets, inspect } = readPeerObject(bytes);
    if (!isStringArray(agents) || agents.length > MAX_AGENTS)
      throw malformed('expected a list of agent names');
    return encodeJson(
      await this.#ofThisHost({
        agents,
        secrets: secrets === true,
        ...(typeof inspect === 'string' && { inspect }),
      }),
    );
  }

  /** Returns information about every host that responds in time. */
  async ofCluster(query: MachineQuery): Promise<MachinesReport> {
    const unheard: string[] = [];
    const machines: MachineReport[] = [];
    const queries = this.#options.others().map(async (member) => {
      try {
        machines.push(await this.#query(member, query));
      } catch {
        unheard.push(member);
      }
    });
    machines.push({ ...(await this.#ofThisHost(query)), clockAheadMs: 0, clockErrorMs: 0 });
    await Promise.all(queries);
    machines.sort((a, b) => (a.node < b.node ? -1 : 1));
    return { machines, unheard: unheard.sort() };
  }

  /** Returns the IPv4 addresses of another node in CIDR notation. Rejects if it does not respond. */
  async addressesOf(member: string): Promise<string[]> {
    const { addresses = [] } = await this.#query(member, { agents: [] });
    return addresses.map(({ cidr }) => cidr);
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
  async #query(member: string, request: MachineQuery): Promise<MachineReport> {
    const sentMs = Date.now();
    const facts = readFacts(
      await this.#options.queryPeer(member, encodeJson(request), request.inspect !== undefined),
    );
    const clockErrorMs = (Date.now() - sentMs) / 2;
    return { ...facts, clockAheadMs: Math.round(facts.wallMs - sentMs - clockErrorMs), clockErrorMs };
  }
}

/** Decodes host information. @throws HoldfastError FRAME_MALFORMED */
function readFacts(bytes: Uint8Array): MachineFacts {
  const { node, version, wallMs, missing, watchdog, firewall, dashboard, timing, ...more } =
    readPeerObject(bytes);
  const secrets = readSecretsReport(more.secrets);
  if (typeof node !== 'string' || typeof version !== 'string' || typeof wallMs !== 'number')
    throw malformed('not a host information report');
  const { device, present } = (watchdog ?? {}) as Partial<NonNullable<MachineFacts['watchdog']>>;
  return {
    node,
    version,
    wallMs,
    missing: isStringArray(missing) ? missing : [],
    watchdog: typeof device === 'string' ? { device, present: present === true } : null,
    firewall: firewall === 'firewalld' || firewall === 'ufw' ? firewall : null,
    // The address ends up in the head of a dashboard page, so it must be strictly `host:port`.
    ...(isHostAndPort(dashboard) ? { dashboard } : {}),
    ...timingIn(timing),
    ...platformNamed((more.platform as MachineFacts['platform'])?.name),
    ...uptimeIn(more.uptime),
    ...selinuxIn(more.selinux),
    ...(Array.isArray(more.addresses) && { addresses: more.addresses.flatMap(addressIn) }),
    ...(isStringArray(more.noLargePacketsTo) && { noLargePacketsTo: more.noLargePacketsTo }),
    ...(isStringArray(more.noDatagramsFrom) && { noDatagramsFrom: more.noDatagramsFrom }),
    ...(isStringArray(more.unrecordedAddresses) &&
      more.unrecordedAddresses.every(isHostAndPort) && { unrecordedAddresses: more.unrecordedAddresses }),
    ...(isStringArray(more.enabled) && { enabled: more.enabled }),
    ...(Array.isArray(more.unitRisks) && { unitRisks: more.unitRisks.flatMap(unitRiskIn) }),
    ...(Array.isArray(more.redisRisks) && { redisRisks: more.redisRisks.flatMap(redisRiskIn) }),
    ...(Array.isArray(more.lossyLinks) && { lossyLinks: more.lossyLinks.flatMap(linkIn) }),
    ...(secrets && { secrets }),
    ...(typeof more.data === 'string' && { data: more.data }),
  };
}

function uptimeIn(value: unknown): Pick<MachineFacts, 'uptime'> {
  const { hostMs, daemonMs } = (value ?? {}) as Record<string, unknown>;
  return typeof hostMs === 'number' && typeof daemonMs === 'number' ? { uptime: { hostMs, daemonMs } } : {};
}

function selinuxIn(value: unknown): Pick<MachineFacts, 'selinux'> {
  const { domain, isEnforcing } = (value ?? {}) as Record<string, unknown>;
  return typeof domain === 'string' ? { selinux: { domain, isEnforcing: isEnforcing === true } } : {};
}

function unitRiskIn(value: unknown): UnitRisk[] {
  const { agent, kind, unit } = (value ?? {}) as Record<string, unknown>;
  const known = UNIT_RISK_KINDS.find((each) => each === kind);
  return known && typeof agent === 'string' && typeof unit === 'string' ? [{ agent, kind: known, unit }] : [];
}

function linkIn(value: unknown): NonNullable<MachineFacts['lossyLinks']> {
  const { peer, link } = (value ?? {}) as Record<string, unknown>;
  return typeof peer === 'string' && typeof link === 'number' ? [{ peer, link }] : [];
}

function addressIn(value: unknown): NonNullable<MachineFacts['addresses']> {
  const { cidr, isLink } = (value ?? {}) as Record<string, unknown>;
  const isCidr = typeof cidr === 'string' && /^(\d{1,3}\.){3}\d{1,3}\/\d{1,2}$/.test(cidr);
  return isCidr ? [{ cidr, isLink: isLink === true }] : [];
}

/** Reads a node's failure detector timing. */
function timingIn(value: unknown): Pick<MachineFacts, 'timing'> {
  const { heartbeatIntervalMs, detectionTimeoutMs } = (value ?? {}) as Partial<MemberTiming>;
  if (typeof heartbeatIntervalMs !== 'number' || typeof detectionTimeoutMs !== 'number') return {};
  return { timing: { heartbeatIntervalMs, detectionTimeoutMs } };
}
