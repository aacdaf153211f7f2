import { OutOfBandRunner } from '@holdfast/drills';
import { EarlyWarningMonitor } from '@holdfast/early-warning';
import {
  EMPTY_CONFIGURATION,
  HoldfastError,
  mentionsGuarantee,
  type RevisionedConfiguration,
} from '@holdfast/model';
import { hasBootedSince } from '@holdfast/node';
import { type Cluster, FenceQueryRunner } from '@holdfast/pacemaker-tools';
import type { LinkState, Transport, TransportPeer } from '@holdfast/ports';
import {
  type AgentsReport,
  type AgentsRequest,
  type ApiRequest,
  type ApiResponse,
  type AuditRecord,
  type DatabaseSetupReport,
  type DatabaseSetupRequest,
  errorResponse,
  type ImageReport,
  type ImageRequest,
  type MachinesReport,
  type MemberReach,
  type MemberTiming,
  type PageAuthority,
  type PageToken,
  type ReloadReport,
  type ReloadRequest,
  type StatusReport,
  type StoreTrialRequest,
  type StoreTrialsReport,
} from '@holdfast/protocol';
import { AddressBook } from '../addresses/address-book.ts';
import { AgentCommandServer } from '../agent-commands/agent-command-server.ts';
import { CostCheck } from '../control/cost-check.ts';
import { HardwareRecord } from '../join/hardware-record.ts';
import { ReplacementWatch, refuseDuplicateIdentity } from '../join/identity-check.ts';
import type { MachineQuery } from '../machines/machine-directory.ts';
import { PeerProbe } from '../machines/peer-probe.ts';
import { EnvelopePort } from '../member/envelope-port.ts';
import { EpochGuard } from '../member/epoch-guard.ts';
import { MemberDriver, PENDING_REQUEST_LIMIT } from '../member/member-driver.ts';
import { SYSTEM_CLOCK } from '../member/monotonic-clock.ts';
import type { NodeCore } from '../member/node-core.ts';
import { PolicyThread } from '../policy/policy-thread.ts';
import { PrivateParameters } from '../secrets/private-parameters.ts';
import { ObjectStore } from '../witness/object-store.ts';
import { readBootId } from './boot-id.ts';
import { createClusterView } from './cluster-view.ts';
import type { MeasuredMember } from './daemon-metrics.ts';
import type { MemberAdapters } from './member-adapters.ts';
import type { MemberOptions } from './member-options.ts';
import { identityWitnesses, linkedPeers, memberReach, pingPeer } from './member-reach.ts';
import { nodeOptions } from './node-options.ts';
import { Observers } from './observers.ts';
import { PeerRequests } from './peer-requests.ts';
import { RequestRelay } from './request-relay.ts';
import { stopPart } from './stop-part.ts';

/** Timeout of the policy engine. Longer indicates a fault, as Pacemaker's slowest test cases take one second. */
const POLICY_TIMEOUT_MS = 60_000;
const POLICY_MEMORY_MB = 512;
/** A busy node must not count as stopped before a forced recovery. The client waits at least twice as long. */
const UNLINKED_TIMEOUT_MS = 5000;

/** A running cluster node: the node core and its adapters, started and stopped in order. */
export class Member implements MeasuredMember {
  /** This node's view of the cluster, for agent commands and metrics. */
  readonly seen: Cluster;
  readonly observers: Observers;
  readonly costs: CostCheck;
  readonly early: EarlyWarningMonitor;
  readonly privateParameters = new PrivateParameters((request) => this.agents(request));
  readonly #options: MemberOptions;
  readonly #transport: Transport;
  readonly #runners: ReturnType<MemberAdapters['createRunners']>;
  readonly #policy: PolicyThread;
  readonly #peers: EnvelopePort;
  readonly #addresses: AddressBook;
  readonly #core: NodeCore;
  readonly #driver: MemberDriver;
  readonly #relay: RequestRelay;
  readonly #peerRequests: PeerRequests;
  readonly #agentCommands: AgentCommandServer;
  readonly #replacementWatch: ReplacementWatch;

  private constructor(options: MemberOptions, transport: Transport) {
    const { adapters, configuration, logger, first, paths, metrics, faults } = options;
    this.#options = options;
    this.#transport = transport;
    const applied = () => this.configuration?.configuration;
    const runners = adapters.createRunners({ configuration, paths, logger, applied });
    this.early = new EarlyWarningMonitor({
      detectionTimeoutMs: () => this.timing.detectionTimeoutMs,
      stateDir: paths.root,
      links: () => this.links(),
      nowMs: now,
      seen: () => this.seen,
      publish: (topic, payload) => this.#peers.asDriverPort().publish(topic, payload),
      raise: (facts) => this.observers.alerts.raise(facts),
    });
    const agents = new OutOfBandRunner(
      this.early.wrapAgentRunner(metrics.agents.wrapAgentRunner(runners.agents)),
    );
    const fences = new FenceQueryRunner(metrics.agents.wrapFenceRunner(runners.fences));
    this.#runners = { ...runners, agents, fences };
    this.#policy = new PolicyThread({
      entry: adapters.policyWorker,
      timeoutMs: POLICY_TIMEOUT_MS,
      memoryMb: POLICY_MEMORY_MB,
      logger,
      onDone: (token, result) => this.#driver.feed({ kind: 'computed', nowMs: now(), token, result }),
      onInputPacked: (transition, packed) => options.history.storeInput(transition, packed),
      privateNames: (applied) => this.privateParameters.of(applied),
      onForecast: (token, idle) => this.#driver.feed({ kind: 'forecastComputed', nowMs: now(), token, idle }),
    });
    this.#addresses = new AddressBook({
      self: first,
      links: configuration.links,
      store: options.store,
      stored: options.stored,
      nodes: () => [first, ...this.#otherMembers()],
      recorded: (node) => this.#core.addressesOf?.(node),
      hasLeader: () => this.leader !== null,
      send: (request) => this.#send(request),
      onChange: () => this.#peers.addressesChanged(),
      onWarning: (warning) => faults.onAddressWarning(warning),
      logger,
    });
    this.#peers = new EnvelopePort({
      transport,
      codec: adapters.createCodec(first),
      filter: options.filter,
      logger,
      epochs: new EpochGuard(first.clusterUuid),
      onLeftBehind: options.onLeftBehind,
      onMessage: (from, link, message, isDatagram) => {
        const nowMs = now();
        // Early warnings measure the streams, whose delays a datagram would hide.
        if (!isDatagram)
          faults.guard('early warnings', () => this.early.onMessage(from, link, message, nowMs));
        this.#driver.feed({ kind: 'message', nowMs, wallMs: SYSTEM_CLOCK.wallMs(), from, link, message });
      },
      onGossip: (from, topic, payload) => {
        this.observers.onGossip(from, topic, payload);
        this.#driver.feed({ kind: 'gossip', nowMs: now(), from, topic, payload });
      },
      withAddresses: (listed) => this.#addresses.pending.applyTo(listed),
      verifyIdentity: (members) => {
        const queryPeer = (timeoutMs?: number) =>
          adapters.queryIdentity(options.identity, identityWitnesses(members), timeoutMs);
        const hasBooted = hasBootedSince(options.stored.records, readBootId());
        const hardware = new HardwareRecord(this.#facts.stateDir);
        const check = refuseDuplicateIdentity(
          queryPeer,
          this.#facts,
          configuration,
          hasBooted,
          hardware.hasChanged,
        );
        return check.then(
          () => hardware.save(),
          (error) => {
            if (error instanceof HoldfastError && error.code === 'MEMBER_REPLACED') this.exclude(error);
            else options.onFatal(error);
            return new Promise(() => undefined);
          },
        );
      },
    });
    this.#core = adapters.createCore(nodeOptions(options));
    const peers = this.#peers.asDriverPort();
    this.#driver = new MemberDriver({
      core: this.#core,
      ports: {
        store: this.early.wrapStore(metrics.ofStore(options.store)),
        agents: this.#runners.agents,
        fences: this.#runners.fences,
        watchdog: adapters.createWatchdog(configuration, logger),
        objects: new ObjectStore(first.name),
        probe: new PeerProbe((peer) => this.#peerRequests.addressesOf(peer), logger),
        policy: this.#policy,
        peers,
        logger: {
          log: (record) => {
            if (record.event === 'tick-late') this.early.late(Number(record.fields.durationMs));
            logger.log(record);
          },
        },
        clock: SYSTEM_CLOCK,
      },
      onExit: options.onExit,
      onFatal: options.onFatal,
      guard: (part, work) => faults.guard(part, work),
      onStatus: (report) => this.observers.onStatus(report),
      onActivity: () => {
        this.observers.onActivity();
        this.#updateAddresses();
        transport.setTiming(this.timing);
        options.onActivity();
      },
      onConfigured: (change) => options.history.configured(change),
    });
    this.#replacementWatch = new ReplacementWatch({
      ...this.#facts,
      knowsLeader: () => this.#core.inspect().leader !== null,
      ask: async () => {
        // A peer that keeps a link to this node still accepts its identity, and each query costs a handshake.
        const linked = linkedPeers(this.links());
        const others = identityWitnesses(this.#otherMembers()).filter(({ name }) => !linked.includes(name));
        return others.length > 0 ? adapters.queryIdentity(options.identity, others) : [];
      },
      mayActAlone: () => mentionsGuarantee(applied() ?? EMPTY_CONFIGURATION),
      onReplaced: (error) => this.exclude(error),
    });
    const request = (apiRequest: ApiRequest) => this.request(apiRequest);
    const metadataOf = async (agent: string) => (await runners.describe([agent]))[0]?.metadata;
    const linked = () => linkedPeers(this.links());
    const relay = new RequestRelay({ transport, peers: () => this.#peers.peers, linked });
    this.#relay = relay;
    this.#peerRequests = new PeerRequests({
      self: first.name,
      clusterUuid: first.clusterUuid,
      configuration,
      adapters,
      runners,
      transport,
      relay,
      history: options.history,
      drills: () => this.observers.drills,
      answerFiles: (bytes) => this.observers.readiness.answer(bytes),
      metadataOf,
      cluster: () => this.seen,
      linkQuality: () => this.early.linkQuality(),
      unrecordedAddresses: () => this.#addresses.unrecorded,
      applied,
      peers: () => this.#peers.peers,
      others: () => this.others,
      voters: () => this.voters,
      request,
    });
    this.seen = createClusterView({
      first,
      core: this.#core,
      agents,
      fences,
      request,
      reach: () => this.reach(),
      ping: (node, timeoutMs) => pingPeer(relay, () => this.links(), node, timeoutMs),
    });
    this.costs = new CostCheck({
      self: first.name,
      policyWorker: adapters.policyWorker,
      configuration: applied,
      request,
      setUpDatabase: (step) => this.setUpDatabase(step),
    });
    this.#agentCommands = new AgentCommandServer({
      folder: paths.commands,
      socket: configuration.socket,
      cluster: this.seen,
      operatorRequest: (each) => this.costs.guard(each, [], this.seen.request),
    });
    this.observers = new Observers(options, {
      seen: this.seen,
      core: this.#core,
      early: this.early,
      monitors: agents,
      runner: runners.processes,
      metadataOf,
      publish: peers.publish,
      queryPeer: (request) => this.queryPeer(request),
    });
  }

  /** Starts all components. The node core is last, so that the adapters are ready for its first outputs. */
  static async start(options: MemberOptions): Promise<Member> {
    const transport = await options.adapters.createTransport({
      identity: options.identity,
      listen: options.configuration.links.map((link) => link.listen),
      logger: options.logger,
    });
    transport.setTiming(options.configuration);
    const member = new Member(options, transport);
    await member.#start();
    return member;
  }

  get cluster(): { readonly name: string; readonly uuid: string } {
    return { name: this.#options.first.clusterName, uuid: this.#options.first.clusterUuid };
  }

  /** The configuration as applied by this node; undefined before it has started. */
  get configuration(): RevisionedConfiguration | undefined {
    return this.#core.configuration?.();
  }

  get audits(): readonly AuditRecord[] {
    return this.#core.audits?.() ?? [];
  }

  /** The leader known to this node, or null if there is none. */
  get leader(): string | null {
    return this.#core.inspect().leader;
  }

  get pageTokens(): readonly PageToken[] {
    return this.#core.dashboardTokens?.() ?? [];
  }

  get pageAuthority(): PageAuthority | undefined {
    return this.#core.dashboardAuthority?.();
  }

  /** The timing in force, which the cluster may have changed since the settings were read. */
  get timing(): MemberTiming {
    return this.#core.detectorTiming?.() ?? this.#options.configuration;
  }

  /** Returns the state of each link. A socket stays open long after its peer has lost power, so heartbeats decide. */
  links(): readonly LinkState[] {
    return this.#transport
      .links()
      .map((each) =>
        this.#core.isLinkSilent?.(each.peer, each.link) ? { ...each, connected: false } : each,
      );
  }

  /** Returns the addresses of all nodes, and which links to them are up. */
  reach(): readonly MemberReach[] {
    const { configuration, first } = this.#options;
    const addresses = configuration.links.map(({ advertise }) => advertise);
    return memberReach({ name: first.name, addresses }, this.#otherMembers(), this.links());
  }

  /** Sends a request to the node core. Fails with TOO_MANY_REQUESTS if too many are pending. */
  async request(request: ApiRequest): Promise<ApiResponse> {
    if (request.kind === 'status') return this.#completeStatus(await this.#send(request));
    if (request.kind === 'memberAddresses') return this.#addresses.change(request);
    if (request.kind !== 'change' && request.kind !== 'stage' && request.kind !== 'changeStaged')
      return this.#send(request);
    const present = this.configuration?.configuration ?? EMPTY_CONFIGURATION;
    return this.#send(await this.privateParameters.addTo(request, present));
  }

  #completeStatus(response: ApiResponse): ApiResponse {
    if (!response.ok) return response;
    const incidents = this.observers.incidents.open;
    const status = this.#addresses.pending.addTo(response.value as StatusReport);
    return { ...response, value: incidents.length === 0 ? status : { ...status, incidents } };
  }

  async #send(request: ApiRequest): Promise<ApiResponse> {
    if (this.#driver.pendingRequests >= PENDING_REQUEST_LIMIT) {
      return errorResponse(new HoldfastError('TOO_MANY_REQUESTS', { limit: PENDING_REQUEST_LIMIT }));
    }
    return this.#driver.request(request);
  }

  agents(request: AgentsRequest): Promise<AgentsReport> {
    return this.#peerRequests.agents(request);
  }

  machines(query: MachineQuery): Promise<MachinesReport> {
    return this.#peerRequests.machines(query);
  }

  pullImage(request: ImageRequest): Promise<ImageReport> {
    return this.#peerRequests.images.request(request);
  }

  reload(request: ReloadRequest): Promise<ReloadReport> {
    return this.#peerRequests.reloads.request(request);
  }

  setUpDatabase(request: DatabaseSetupRequest): Promise<DatabaseSetupReport> {
    return this.#peerRequests.databases.request(request);
  }

  checkObjectStore(request: StoreTrialRequest): Promise<StoreTrialsReport> {
    return this.#peerRequests.checkObjectStore(request);
  }

  get voters(): readonly string[] {
    return this.#core.inspect().voters;
  }

  get others(): readonly string[] {
    return this.#otherMembers().map(({ name }) => name);
  }

  /** Sends a request to another node. Rejects at once if it is not connected, and otherwise on timeout. */
  async queryPeer(request: Parameters<Transport['request']>[0]): Promise<Uint8Array> {
    if (this.#relay.isIndirect(request.to)) return this.#relay.request(request);
    const isLinked = this.#transport.links().some(({ peer, connected }) => peer === request.to && connected);
    if (!isLinked) throw new Error(`${request.to} is not connected`);
    return this.#transport.request(request);
  }

  /** Leaves the cluster cleanly, then calls `onExit`. */
  shutdown(timeoutMs: number): void {
    this.#driver.shutdown(timeoutMs);
  }

  /** Stops what this node may have started without a leader, and then calls `onExit` with the error. */
  exclude(error: HoldfastError): void {
    this.#driver.feed({ kind: 'excluded', nowMs: now(), error });
  }

  /** Stops the node core at once, so that the node sends no more heartbeats and feeds no watchdog. */
  halt(): void {
    void this.#driver.stop();
  }

  /** Stops all components in reverse start order. */
  async stop(): Promise<void> {
    const { logger } = this.#options;
    this.#agentCommands.stop();
    this.#replacementWatch.stop();
    this.#addresses.pending.stop();
    const observersStopped = this.observers.stop();
    await stopPart(logger, 'driver', () => this.#driver.stop());
    this.#peers.stop();
    await stopPart(logger, 'policy thread', () => this.#policy.stop());
    await stopPart(logger, 'transport', () => this.#transport.stop());
    await stopPart(logger, 'process runner', () => this.#runners.processes.stop());
    await stopPart(logger, 'fence runner', () => this.#runners.fences.stop());
    await stopPart(logger, 'agent runner', () => this.#runners.agents.stop());
    await stopPart(logger, 'observers', () => observersStopped);
  }

  async #start(): Promise<void> {
    const { agents, fences } = this.#runners;
    const wallMs = SYSTEM_CLOCK.wallMs;
    await agents.start(
      (result) => this.#driver.feed({ kind: 'agentResult', nowMs: now(), wallMs: wallMs(), result }),
      (resource) => this.#driver.feed({ kind: 'processEnded', nowMs: now(), wallMs: wallMs(), resource }),
    );
    await fences.start((result) =>
      this.#driver.feed({ kind: 'fenceResult', nowMs: now(), wallMs: wallMs(), result }),
    );
    await this.#transport.start({
      onMessage: (from, link, bytes) => this.#peers.receive(from, link, bytes),
      onDatagram: (from, link, bytes) => this.#peers.receive(from, link, bytes, true),
      onReconnect: (peer) => this.#peers.reconnected(peer),
      onGossip: (from, topic, bytes) => this.#peers.receiveGossip(from, topic, bytes),
      onRequest: (from, protocol, bytes) => this.#peerRequests.handleRequest(from, protocol, bytes),
      onLinkChange: () => this.#options.onActivity(),
    });
    this.#runners.processes.start();
    this.observers.start();
    this.#agentCommands.start();
    this.#driver.start(this.#options.stored);
    this.#replacementWatch.start();
  }

  /** Counts the running nodes with which this node keeps no links, because neither has a vote. */
  async countUnlinkedNodes(): Promise<number> {
    // A non-voter without a leader may be in the middle of connecting to the others, so the votes decide.
    const { voters } = this;
    if (voters.includes(this.#options.first.name)) return 0;
    const unlinked = this.#otherMembers().filter(({ name }) => !voters.includes(name));
    if (unlinked.length === 0) return 0;
    return (await this.#options.adapters.queryIdentity(this.#options.identity, unlinked, UNLINKED_TIMEOUT_MS))
      .length;
  }

  #updateAddresses(): void {
    const { faults } = this.#options;
    const part = 'the addresses of the nodes';
    faults.guard(part, () => this.#addresses.update())?.catch((error) => faults.report(part, error));
  }

  #otherMembers(): TransportPeer[] {
    const { first } = this.#options;
    return this.#peers.peers.filter(({ name, role }) => role === 'member' && name !== first.name);
  }

  get #facts(): { readonly name: string; readonly stateDir: string } {
    const { first, paths } = this.#options;
    return { name: first.name, stateDir: paths.root };
  }
}

function now(): number {
  return SYSTEM_CLOCK.nowMs();
}
