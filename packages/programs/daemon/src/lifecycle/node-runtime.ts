import { OutOfBandRunner } from '@holdfast/drills';
import { EarlyWarningMonitor } from '@holdfast/early-warning';
import { EMPTY_CONFIGURATION, HoldfastError, type RevisionedConfiguration } from '@holdfast/model';
import type { ClusterNode } from '@holdfast/node';
import { FenceQueryRunner, lastChangeIn } from '@holdfast/pacemaker-tools';
import type { Transport, Watchdog } from '@holdfast/ports';
import {
  type ApiRequest,
  type ApiResponse,
  type AuditRecord,
  type DaemonView,
  type DashboardAuthority,
  type DashboardToken,
  errorResponse,
  type MemberTiming,
  type StatusReport,
} from '@holdfast/protocol';
import { AddressBook } from '../addresses/address-book.ts';
import { AgentCommandServer } from '../agent-commands/agent-command-server.ts';
import { ChangeGuard, ONLY_COSTS } from '../changes/change-guard.ts';
import { EnvelopePort } from '../driver/envelope-port.ts';
import { EpochGuard } from '../driver/epoch-guard.ts';
import { SYSTEM_CLOCK } from '../driver/monotonic-clock.ts';
import { NodeDriver, PENDING_REQUEST_LIMIT } from '../driver/node-driver.ts';
import { IdentityGuard } from '../join/identity-guard.ts';
import { PeerProbe } from '../machines/peer-probe.ts';
import { PeerNetwork } from '../peers/peer-network.ts';
import { PolicyThread } from '../policy/policy-thread.ts';
import { PrivateParameters } from '../secrets/private-parameters.ts';
import { ObjectStore } from '../witness/object-store.ts';
import type { MeasuredNode } from './daemon-metrics.ts';
import { type AgentActions, createDaemonView } from './daemon-view.ts';
import type { Runners } from './node-adapters.ts';
import { nodeOptions } from './node-options.ts';
import { type NodeServices, offerServices } from './node-services.ts';
import { Observers } from './observers.ts';
import type { NodeRuntimeOptions } from './runtime-options.ts';
import { stopPart } from './stop-part.ts';

/** Timeout of the policy engine. Longer indicates a fault, as Pacemaker's slowest test cases take one second. */
const POLICY_TIMEOUT_MS = 60_000;
const POLICY_MEMORY_MB = 512;

/** A running cluster node: the node core and its adapters, started and stopped in order. */
export class NodeRuntime implements MeasuredNode {
  readonly network: PeerNetwork;
  readonly identity: IdentityGuard;
  readonly early: EarlyWarningMonitor;
  /** This node's view of the cluster, for agent commands and metrics. */
  readonly seen: DaemonView & AgentActions;
  readonly services: NodeServices;
  readonly privateParameters: PrivateParameters;
  readonly changes: ChangeGuard;
  readonly observers: Observers;
  readonly #options: NodeRuntimeOptions;
  readonly #transport: Transport;
  readonly #core: ClusterNode;
  readonly #messages: EnvelopePort;
  readonly #addresses: AddressBook;
  readonly #runners: Runners & { readonly agents: OutOfBandRunner; readonly fences: FenceQueryRunner };
  readonly #policy: PolicyThread;
  readonly #driver: NodeDriver;
  readonly #agentCommands: AgentCommandServer;

  /** A part may call those below it only once the node has started. */
  private constructor(options: NodeRuntimeOptions, transport: Transport) {
    const { first, adapters } = options;
    const request = (each: ApiRequest) => this.request(each);
    const core = adapters.createCore(nodeOptions(options));
    this.#options = options;
    this.#transport = transport;
    this.#core = core;
    this.#messages = this.#createMessages();
    this.network = this.#createNetwork();
    this.#addresses = this.#createAddresses();
    this.identity = new IdentityGuard(options, {
      core,
      network: this.network,
      onReplaced: (error) => this.exclude(error),
    });
    this.early = this.#createEarlyWarnings();
    this.#runners = this.#createRunners();
    this.seen = createDaemonView({ first, core, agents: this.#runners.agents, request });
    const parts = { core, seen: this.seen, network: this.network, runners: this.#runners, early: this.early };
    const unguarded = () => this.observers.unguarded();
    const watchdog = adapters.createWatchdog(options.configuration, options.logger);
    this.services = offerServices(options, {
      ...parts,
      addresses: this.#addresses,
      watchdog,
      unguarded,
      request,
    });
    this.privateParameters = new PrivateParameters((query) => this.services.agents.ofCluster(query));
    this.changes = this.#createChangeGuard();
    this.#policy = this.#createPolicyThread();
    this.#driver = this.#createDriver(watchdog);
    this.#agentCommands = this.#createAgentCommands();
    const { publish } = this.#messages.asDriverPort();
    this.observers = new Observers(options, { ...parts, monitors: this.#runners.agents, publish });
  }

  /** Starts all components. The node core is last, so that the adapters are ready for its first outputs. */
  static async start(options: NodeRuntimeOptions): Promise<NodeRuntime> {
    const transport = await options.adapters.createTransport({
      identity: options.identity,
      listen: options.configuration.links.map((link) => link.listen),
      logger: options.logger,
    });
    transport.setTiming(options.configuration);
    const runtime = new NodeRuntime(options, transport);
    await runtime.#start();
    return runtime;
  }

  get cluster(): { readonly name: string; readonly uuid: string } {
    return { name: this.#options.first.clusterName, uuid: this.#options.first.clusterUuid };
  }

  /** The configuration as applied by this node; undefined before it has started. */
  get configuration(): RevisionedConfiguration | undefined {
    return this.#core.configuration();
  }

  get audits(): readonly AuditRecord[] {
    return this.#core.audits();
  }

  /** The leader known to this node, or null if there is none. */
  get leader(): string | null {
    return this.#core.inspect().leader;
  }

  get voters(): readonly string[] {
    return this.#core.inspect().voters;
  }

  get dashboardTokens(): readonly DashboardToken[] {
    return this.#core.dashboardTokens();
  }

  get dashboardAuthority(): DashboardAuthority | undefined {
    return this.#core.dashboardAuthority();
  }

  /** The timing in force, which the cluster may have changed since the settings were read. */
  get timing(): MemberTiming {
    return this.#core.detectorTiming() ?? this.#options.configuration;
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
    this.identity.stop();
    this.#addresses.pending.stop();
    const observersStopped = this.observers.stop();
    await stopPart(logger, 'driver', () => this.#driver.stop());
    this.#messages.stop();
    await stopPart(logger, 'policy thread', () => this.#policy.stop());
    await stopPart(logger, 'check thread', () => this.changes.stop());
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
      onMessage: (from, link, bytes) => this.#messages.receive(from, link, bytes),
      onDatagram: (from, link, bytes) => this.#messages.receive(from, link, bytes, true),
      onReconnect: (peer) => this.#messages.reconnected(peer),
      onGossip: (from, topic, bytes) => this.#messages.receiveGossip(from, topic, bytes),
      onRequest: (from, protocol, bytes) => this.network.services.handleRequest(from, protocol, bytes),
      onLinkChange: () => this.#options.onActivity(),
    });
    this.#runners.processes.start();
    this.observers.start();
    this.#agentCommands.start();
    this.#driver.start(this.#options.stored);
    this.identity.start();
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

  #createMessages(): EnvelopePort {
    const { adapters, first, filter, logger, faults, onLeftBehind } = this.#options;
    return new EnvelopePort({
      transport: this.#transport,
      codec: adapters.createCodec(first),
      filter,
      logger,
      epochs: new EpochGuard(first.clusterUuid),
      onLeftBehind,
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
      verifyIdentity: (nodes) => this.identity.verify(nodes),
    });
  }

  #createNetwork(): PeerNetwork {
    const { first, configuration } = this.#options;
    return new PeerNetwork({
      self: { name: first.name, addresses: configuration.links.map(({ advertise }) => advertise) },
      transport: this.#transport,
      peers: () => this.#messages.peers,
      isLinkSilent: (peer, link) => this.#core.isLinkSilent(peer, link),
    });
  }

  #createAddresses(): AddressBook {
    const { first, configuration, store, stored, faults, logger } = this.#options;
    return new AddressBook({
      self: first,
      links: configuration.links,
      store,
      stored,
      nodes: () => [first, ...this.network.otherNodes()],
      recorded: (node) => this.#core.addressesOf(node),
      hasLeader: () => this.leader !== null,
      send: (request) => this.#send(request),
      onChange: () => this.#messages.addressesChanged(),
      onWarning: (warning) => faults.onAddressWarning(warning),
      logger,
    });
  }

  #createEarlyWarnings(): EarlyWarningMonitor {
    return new EarlyWarningMonitor({
      detectionTimeoutMs: () => this.timing.detectionTimeoutMs,
      stateDir: this.#options.paths.root,
      links: () => this.network.links(),
      nowMs: now,
      seen: () => this.seen,
      publish: this.#messages.asDriverPort().publish,
      raise: (facts) => this.observers.alerts.raise(facts),
    });
  }

  #createRunners() {
    const { adapters, configuration, paths, logger, metrics } = this.#options;
    const applied = () => this.configuration?.configuration;
    const runners = adapters.createRunners({ configuration, paths, logger, applied });
    return {
      ...runners,
      agents: new OutOfBandRunner(this.early.wrapAgentRunner(metrics.agents.wrapAgentRunner(runners.agents))),
      fences: new FenceQueryRunner(metrics.agents.wrapFenceRunner(runners.fences)),
    };
  }

  #createChangeGuard(): ChangeGuard {
    return new ChangeGuard({
      self: this.#options.first.name,
      checkWorker: this.#options.adapters.checkWorker,
      services: this.services,
      configuration: () => this.configuration?.configuration,
      stagedParts: (id, parts) => this.#core.stagedParts(id, parts),
      request: (request) => this.request(request),
    });
  }

  #createPolicyThread(): PolicyThread {
    const { adapters, logger, history } = this.#options;
    return new PolicyThread({
      entry: adapters.policyWorker,
      timeoutMs: POLICY_TIMEOUT_MS,
      memoryMb: POLICY_MEMORY_MB,
      logger,
      onDone: (token, result) => this.#driver.feed({ kind: 'computed', nowMs: now(), token, result }),
      onInputPacked: (transition, packed) => history.storeInput(transition, packed),
      privateNames: (applied) => this.privateParameters.of(applied),
      onForecast: (token, idle) => this.#driver.feed({ kind: 'forecastComputed', nowMs: now(), token, idle }),
    });
  }

  #createDriver(watchdog: Watchdog): NodeDriver {
    const options = this.#options;
    const { logger, first, metrics, faults } = options;
    const addresses = 'the addresses of the nodes';
    return new NodeDriver({
      core: this.#core,
      ports: {
        store: this.early.wrapStore(metrics.ofStore(options.store)),
        agents: this.#runners.agents,
        fences: this.#runners.fences,
        watchdog,
        objects: new ObjectStore(first.name),
        probe: new PeerProbe((peer) => this.services.machines.addressesOf(peer), logger),
        policy: this.#policy,
        peers: this.#messages.asDriverPort(),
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
        faults
          .guard(addresses, () => this.#addresses.update())
          ?.catch((error) => faults.report(addresses, error));
        this.#transport.setTiming(this.timing);
        options.onActivity();
      },
      onConfigured: (change) => options.history.configured(change),
    });
  }

  #createAgentCommands(): AgentCommandServer {
    const { paths, configuration, first } = this.#options;
    return new AgentCommandServer({
      folder: paths.commands,
      socket: configuration.socket,
      cluster: {
        ...this.seen,
        replicatedAttributes: () => this.#core.attributesOf(first.name, true),
        lastChange: () => lastChangeIn(this.audits),
        reach: async () => this.network.reach(),
        ping: (node, timeoutMs) => this.network.ping(node, timeoutMs),
        queryFenceAgent: (question) => this.#runners.fences.query(question),
      },
      operatorRequest: (each) => this.changes.guard(each, ONLY_COSTS, this.seen.request),
    });
  }
}

function now(): number {
  return SYSTEM_CLOCK.nowMs();
}
