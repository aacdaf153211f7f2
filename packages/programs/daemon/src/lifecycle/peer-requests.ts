import type { DrillCoordinator } from '@holdfast/drills';
import type { History } from '@holdfast/history';
import { type Configuration, HoldfastError } from '@holdfast/model';
import type { Cluster } from '@holdfast/pacemaker-tools';
import type { Transport, TransportPeer } from '@holdfast/ports';
import {
  AGENTS_PROTOCOL,
  type AgentsReport,
  type AgentsRequest,
  type ApiRequest,
  type ApiResponse,
  DATABASE_SETUP_PROTOCOL,
  DATABASE_SETUP_TIMEOUT_MS,
  DRILL_PROTOCOL,
  errorResponse,
  HISTORY_PROTOCOL,
  IMAGE_PROTOCOL,
  JOIN_PROTOCOL,
  type LinkQuality,
  MACHINE_PROTOCOL,
  type MachineFacts,
  type MachinesReport,
  RELAY_PROTOCOL,
  RELOAD_PROTOCOL,
  RELOAD_TIMEOUT_MS,
  STANDING_PROTOCOL,
  STORE_TRIAL_PROTOCOL,
  type StoreTrialRequest,
  type StoreTrialsReport,
} from '@holdfast/protocol';
import { AgentDirectory } from '../agents/agent-directory.ts';
import { decodeAgentsReport, decodeAgentsRequest } from '../agents/agents-messages.ts';
import { DatabaseSetup } from '../agents/database-setup.ts';
import { ImagePuller } from '../agents/image-puller.ts';
import { ServiceReloader } from '../agents/service-reloader.ts';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import { identityStatusOf } from '../join/identity-check.ts';
import { encodeJson, handleJoinRequest } from '../join/join-requests.ts';
import { hostUnitRisks } from '../machines/host-unit-risks.ts';
import { INSPECT_TIMEOUT_MS, inspectData } from '../machines/inspect-data.ts';
import { MachineDirectory, type MachineQuery } from '../machines/machine-directory.ts';
import { machineFacts } from '../machines/machine-facts.ts';
import { hostRedisRisks } from '../machines/redis-persistence.ts';
import { FILES_PROTOCOL } from '../readiness/same-files.ts';
import { checkSecrets } from '../secrets/check-secrets.ts';
import { ObjectStoreChecks } from '../witness/object-store-checks.ts';
import type { MemberAdapters } from './member-adapters.ts';
import { peersBehindSmallMtu, peersWithoutDatagrams } from './member-reach.ts';
import type { RequestRelay } from './request-relay.ts';

export interface PeerRequestsOptions {
  readonly self: string;
  readonly clusterUuid: string;
  readonly configuration: LocalConfiguration;
  readonly adapters: Pick<MemberAdapters, 'missingAgents'>;
  readonly runners: Pick<
    ReturnType<MemberAdapters['createRunners']>,
    'describe' | 'unreadable' | 'installed' | 'processes'
  >;
  readonly transport: Transport;
  readonly relay: RequestRelay;
  readonly history: History;
  readonly drills: () => DrillCoordinator;
  /** Answers a standby that compares its files. */
  readonly answerFiles: (bytes: Uint8Array) => Promise<Uint8Array>;
  /** Returns the metadata of an installed agent. */
  readonly metadataOf: (agent: string) => Promise<string | null | undefined>;
  readonly linkQuality: () => readonly LinkQuality[];
  /** Returns the addresses in this node's settings, if the cluster contacts it at others. */
  readonly unrecordedAddresses: () => readonly string[] | undefined;
  readonly cluster: () => Cluster;
  /** Returns the configuration as applied by this node; undefined before it has started. */
  readonly applied: () => Configuration | undefined;
  /** Returns all peers that may connect, including joiners. */
  readonly peers: () => readonly TransportPeer[];
  /** Returns the names of the other nodes. */
  readonly others: () => readonly string[];
  readonly voters: () => readonly string[];
  /** Sends a request to this node. */
  readonly request: (request: ApiRequest) => Promise<ApiResponse>;
}

/** Timeout for a peer's agents or host information. A user is waiting and can do without the result. */
const AGENTS_TIMEOUT_MS = 3_000;
/** Timeout for a peer that runs its agents again. It outlasts the two attempts at a fence agent that hangs. */
const AGENTS_CHECK_TIMEOUT_MS = 15_000;
/** Longer than a peer's own timeout for the object store. */
const STORE_TIMEOUT_MS = 8_000;
/** Longer than a peer waits for its own pull. */
const IMAGE_TIMEOUT_MS = 6_000;

/** Direct requests between daemons that bypass the node core: agents, host information, drills, history. */
export class PeerRequests {
  readonly images: ImagePuller;
  readonly reloads: ServiceReloader;
  readonly databases: DatabaseSetup;
  readonly #options: PeerRequestsOptions;
  readonly #agents: AgentDirectory;
  readonly #machines: MachineDirectory;
  readonly #stores: ObjectStoreChecks;

  constructor(options: PeerRequestsOptions) {
    this.#options = options;
    const { self, clusterUuid, configuration, adapters, runners, relay, others, voters } = options;
    this.#agents = new AgentDirectory({
      node: self,
      missing: (agents) => adapters.missingAgents(configuration, agents),
      describe: (agents) => runners.describe(agents),
      unreadable: (agents, how) => runners.unreadable(agents, how),
      installed: () => runners.installed(),
      others,
      queryPeer: (member, request) => this.#queryAgents(member, request),
    });
    this.#machines = new MachineDirectory({
      facts: (agents) => this.#facts(agents),
      secrets: async () => {
        const applied = options.applied();
        return applied && checkSecrets(applied);
      },
      inspect: (id) => inspectData(options.cluster(), id),
      others,
      queryPeer: (to, bytes, inspects) => {
        const timeoutMs = AGENTS_TIMEOUT_MS + (inspects ? INSPECT_TIMEOUT_MS : 0);
        return relay.request({ to, protocol: MACHINE_PROTOCOL, bytes, timeoutMs });
      },
    });
    this.images = new ImagePuller({
      self,
      runner: runners.processes,
      queryPeer: (to, bytes) =>
        relay.request({ to, protocol: IMAGE_PROTOCOL, bytes, timeoutMs: IMAGE_TIMEOUT_MS }),
    });
    this.reloads = new ServiceReloader({
      cluster: options.cluster,
      metadataOf: options.metadataOf,
      queryPeer: (to, bytes) =>
        relay.request({
          to,
          protocol: RELOAD_PROTOCOL,
          bytes,
          timeoutMs: RELOAD_TIMEOUT_MS + AGENTS_CHECK_TIMEOUT_MS,
        }),
    });
    this.databases = new DatabaseSetup(options.cluster, (to, bytes) => {
      const timeoutMs = DATABASE_SETUP_TIMEOUT_MS + AGENTS_TIMEOUT_MS;
      return relay.request({ to, protocol: DATABASE_SETUP_PROTOCOL, bytes, timeoutMs });
    });
    this.#stores = new ObjectStoreChecks({
      self,
      clusterUuid,
      voters,
      queryPeer: (to, bytes) =>
        relay.request({ to, protocol: STORE_TRIAL_PROTOCOL, bytes, timeoutMs: STORE_TIMEOUT_MS }),
    });
  }

  agents(request: AgentsRequest): Promise<AgentsReport> {
    return this.#agents.ofCluster(request);
  }

  machines(query: MachineQuery): Promise<MachinesReport> {
    return this.#machines.ofCluster(query);
  }

  addressesOf(member: string): Promise<string[]> {
    return this.#machines.addressesOf(member);
  }

  checkObjectStore(request: StoreTrialRequest): Promise<StoreTrialsReport> {
    return this.#stores.ofVoters(request);
  }

  /** Handles a request from a peer. The transport restricts the protocols that joiners may use. */
  async handleRequest(from: string, protocol: string, bytes: Uint8Array): Promise<Uint8Array> {
    const { peers, transport, drills, history, request } = this.#options;
    if (protocol === AGENTS_PROTOCOL)
      return encodeJson(await this.#agents.ofThisMachine(decodeAgentsRequest(bytes)));
    if (protocol === MACHINE_PROTOCOL) return this.#machines.handleRequest(bytes);
    if (protocol === IMAGE_PROTOCOL) return this.images.handleRequest(bytes);
    if (protocol === RELOAD_PROTOCOL) return this.reloads.handleRequest(bytes);
    if (protocol === DATABASE_SETUP_PROTOCOL) return this.databases.handleRequest(bytes);
    if (protocol === FILES_PROTOCOL) return this.#options.answerFiles(bytes);
    if (protocol === STORE_TRIAL_PROTOCOL) return this.#stores.handleRequest(bytes);
    if (protocol === STANDING_PROTOCOL) {
      const peer = peers().find(({ name }) => name === from);
      return encodeJson(identityStatusOf(peer, transport.links()));
    }
    if (protocol === RELAY_PROTOCOL) return this.#options.relay.handleRequest(bytes);
    if (protocol === DRILL_PROTOCOL) return drills().answer(bytes);
    if (protocol === HISTORY_PROTOCOL) return history.answer(bytes);
    const joiner = peers().find((peer) => peer.name === from && peer.role === 'joiner');
    if (protocol !== JOIN_PROTOCOL || !joiner) {
      return encodeJson(errorResponse(new HoldfastError('UNKNOWN_PEER', { peer: from })));
    }
    return handleJoinRequest(bytes, (joining) =>
      request({ kind: 'join', ticketPeerId: joiner.peerId, ...joining }),
    );
  }

  async #facts(agents: readonly string[]): Promise<MachineFacts> {
    const { configuration, adapters, transport, linkQuality, runners, applied } = this.#options;
    const current = applied();
    const [missing, unitRisks, redisRisks] = await Promise.all([
      adapters.missingAgents(configuration, agents),
      hostUnitRisks(runners.processes, agents),
      current && agents.includes('ocf:heartbeat:redis') ? hostRedisRisks(current) : [],
    ]);
    const unrecordedAddresses = this.#options.unrecordedAddresses();
    return {
      ...machineFacts(configuration),
      ...(unrecordedAddresses && { unrecordedAddresses }),
      noDatagramsFrom: peersWithoutDatagrams(transport.links()),
      noLargePacketsTo: peersBehindSmallMtu(transport.links()),
      lossyLinks: linkQuality().flatMap(({ peer, link, state }) => (state === 'lossy' ? { peer, link } : [])),
      missing,
      ...(redisRisks.length > 0 && { redisRisks }),
      ...(unitRisks && { unitRisks }),
    };
  }

  async #queryAgents(to: string, request: AgentsRequest): Promise<AgentsReport> {
    const bytes = encodeJson(request);
    const timeoutMs = request.check ? AGENTS_CHECK_TIMEOUT_MS : AGENTS_TIMEOUT_MS;
    return decodeAgentsReport(
      await this.#options.relay.request({ to, protocol: AGENTS_PROTOCOL, bytes, timeoutMs }),
    );
  }
}
