import { LocalFailover } from '@holdfast/availability';
import {
  MaintenanceScope,
  type ReadSnapshot,
  soonestMs,
  type TimedPart,
  utcOffsetOf,
} from '@holdfast/cluster-state';
import { Membership, type OwnProgress } from '@holdfast/membership';
import type { RevisionedConfiguration } from '@holdfast/model';
import { PersistedNodeState, Runner } from '@holdfast/operations';
import { PolicyEngineWarmup } from '@holdfast/planning';
import { NEVER, type StoredState, type StoreOperation } from '@holdfast/ports';
import {
  type AuditRecord,
  type Envelope,
  FEATURE_LEVEL,
  type PageAuthority,
  type PageToken,
  type PeerMessage,
  type StatusReport,
} from '@holdfast/protocol';
import { NewestReport, QuorumRecorder, STATUS_TOPIC, StatusPublisher } from '@holdfast/status';
import { Autonomy } from './authority/autonomy.ts';
import { LeaderSuspicion } from './authority/leader-suspicion.ts';
import { LeaseGranter } from './authority/lease-granter.ts';
import { ObjectStoreMonitor } from './authority/object-store-monitor.ts';
import { StallResponse } from './authority/stall-response.ts';
import { WitnessObjects } from './authority/witness-objects.ts';
import { WonWitnessObjects } from './authority/won-witness-objects.ts';
import { ClusterClock } from './cluster-clock.ts';
import { DirtyFlags } from './dirty-flags.ts';
import { ErrorBoundaries, guarded } from './error-boundaries.ts';
import { FenceSetup } from './fence-setup.ts';
import type { FirstRecord } from './first-record.ts';
import type { IncarnationHistory } from './incarnations/incarnation-history.ts';
import { RollbackDetector } from './incarnations/rollback-detector.ts';
import type { NodeInput, NodeInspection, NodeOptions } from './io.ts';
import { LeaderPlacement } from './leader/leader-placement.ts';
import { LeaderRole } from './leader/leader-role.ts';
import { Founder } from './leader/members/founder.ts';
import { LifecycleDriver } from './lifecycle/lifecycle-driver.ts';
import { Lifecycle } from './lifecycle/lifecycle-machine.ts';
import { FenceMetadataCache } from './member/fence-metadata-cache.ts';
import { LocalFenceRuns } from './member/local-fence-runs.ts';
import { LocalMember } from './member/local-member.ts';
import { MemberList } from './member-list.ts';
import { MembershipDriver } from './membership-driver.ts';
import { Mesh } from './mesh.ts';
import { MessageRouter } from './message-router.ts';
import { type NodeContext, readOnly } from './node-context.ts';
import { createFenceService } from './node-fencing.ts';
import { NodeView } from './node-view.ts';
import { OneWayPeers } from './one-way-peers.ts';
import type { Outbox } from './outbox.ts';
import { seededRandom } from './random.ts';
import { logRefusedVote } from './replicated/refused-votes.ts';
import { Replica } from './replicated/replica.ts';
import type { ClientRequests, RequestHandlers } from './request-handlers.ts';
import { ShutdownController } from './shutdown-controller.ts';
import { StalledReports } from './stalled-reports.ts';
import { StepInvariants } from './step-invariants.ts';
import { ExpiryEnforcer } from './tickets/expiry-enforcer.ts';
import { TieBreak } from './tie/tie-break.ts';
import { followed, Timers } from './timers.ts';
import { deriveTiming } from './timing.ts';
import { TimingFollower } from './timing-follower.ts';
import { Waits } from './waits.ts';

export interface RunningNodeInit {
  readonly options: NodeOptions;
  readonly handlers: RequestHandlers;
  readonly outbox: Outbox;
  readonly stored: StoredState;
  readonly first: FirstRecord;
  /** The snapshot in `stored`, if it has already been parsed. */
  readonly snapshot: ReadSnapshot | undefined;
  readonly incarnation: number;
  /** The first incarnation on this boot of the host; 0 if unknown. */
  readonly bootSince: number;
  readonly nowMs: number;
  readonly wallMs: number;
  /** The incarnations of this store, including the current one. */
  readonly lineage: IncarnationHistory;
  readonly persist: (batch: readonly StoreOperation[], done: (nowMs: number) => void) => void;
  /** Persists a higher incarnation and restarts. Needed if an earlier node of this name had a higher incarnation. */
  readonly raiseIncarnation: (to: number) => void;
}

/** Only this class moves the clock. */
type ClockedContext = NodeContext & { nowMs: number; wallMs: number };

/** Maximum iterations of `settle`. More would mean that two components keep waking each other. */
const MAX_ROUNDS = 10_000;

/** The inputs that a node handles while it is offline. */
const OFFLINE_INPUTS: ReadonlySet<NodeInput['kind']> = new Set([
  'tick',
  'agentResult',
  'fenceResult',
  'request',
  'watchdog',
  'excluded',
  'shutdown',
]);

/** One incarnation of a node. Wires together Raft, membership and the node's roles. */
export class RunningNode {
  readonly #context: ClockedContext;
  readonly #member: LocalMember;
  readonly #view: NodeView;
  readonly #rollback: RollbackDetector;
  readonly #leaderRole: LeaderRole;
  readonly #requests: ClientRequests;
  readonly #messages: MessageRouter;
  readonly #members: MemberList;
  readonly #membershipDriver: MembershipDriver;
  readonly #shutdown: ShutdownController;
  readonly #statusPublisher: StatusPublisher;
  readonly #tieBreak: TieBreak;
  readonly #invariants: StepInvariants;
  /** Components that are advanced on every input. They cost almost nothing when idle. */
  readonly #watches: readonly TimedPart[];
  /** Components that are advanced, in this order, when something has changed or is due. */
  readonly #roles: readonly TimedPart[];
  /** The components that replace both lists while the node is offline (`Outbox.isOffline`). */
  readonly #offlineRoles: readonly TimedPart[];
  readonly #refusedVotes = new Map<string, string>();
  #leader: string | undefined;
  #dueMs = Number.NEGATIVE_INFINITY;

  constructor(init: RunningNodeInit) {
    const { options, handlers, outbox, stored, first, snapshot, incarnation, nowMs, wallMs, persist } = init;
    const timing = deriveTiming(options);
    const random = seededRandom(options.randomSeed);
    const { heartbeatMs, detectionMs } = timing;
    const self = options.name;
    const membership = new Membership(
      { self, incarnation, intervalMs: heartbeatMs, timeoutMs: detectionMs },
      [],
      random,
      nowMs,
      (): OwnProgress | undefined => stalls.ownProgress(),
    );
    const replica = new Replica({
      self,
      heartbeatMs,
      detectionMs,
      random,
      nowMs,
      stored,
      first,
      snapshot,
      outbox,
      featureLevel: options.featureLevel ?? FEATURE_LEVEL,
      persist,
    });
    const runner = new Runner(outbox);
    const fenceAgents = new FenceMetadataCache(outbox, runner);
    const fenceRuns = new LocalFenceRuns(stored.records, (batch) => persist(batch, () => undefined));
    const dirtyFlags = new DirtyFlags();
    const mesh = new Mesh(replica, self);
    const clock = new ClusterClock({ self, timing, state: replica.state, nowMs, wallMs });
    const timers = new Timers({
      get nowMs() {
        return context.nowMs;
      },
    });
    const waits: Waits = new Waits(() => context);
    const base = {
      options,
      timing,
      timers,
      waits,
      outbox,
      replica,
      membership,
      mesh,
      random,
      incarnation,
      nowMs,
      wallMs,
    };
    const oneWayPeers = new OneWayPeers(self, membership);
    const witnessObjects = new WitnessObjects(outbox, replica);
    const wonObjects = new WonWitnessObjects(stored.records, (batch) => persist(batch, () => undefined));
    const availability = { isLocal: false };
    const shared = {
      availability,
      fenceAgents,
      fenceRuns,
      dirtyFlags,
      oneWayPeers,
      witnessObjects,
      wonObjects,
    };
    const stalledReports = new StalledReports();
    const lifecycle = new Lifecycle();
    const maintenanceScope = new MaintenanceScope(replica.state, {
      wallMs: () => context.wallMs,
      utcOffsetSeconds: () => utcOffsetOf(context),
    });
    const autonomy = new Autonomy(replica, lifecycle, maintenanceScope);
    const fenceSetup = new FenceSetup(replica, fenceAgents);
    const boundaries = new ErrorBoundaries(
      self,
      (record) => outbox.emit({ kind: 'log', record }),
      () => context.nowMs,
    );
    const parts = { clock, lifecycle, maintenanceScope, autonomy, fenceSetup, boundaries };
    const context: ClockedContext = {
      ...base,
      ...shared,
      stalledReports,
      ...parts,
      tie: () => tieBreak.view,
      quorumLossAction: () => member.quorumLossAction,
    };
    this.#context = context;
    const memory = new PersistedNodeState({
      records: stored.records,
      bootId: options.bootId,
      incarnation,
      persist: (batch) => persist(batch, () => undefined),
    });
    const member: LocalMember = new LocalMember(context, { runner, memory, bootSince: init.bootSince });
    const fenceService = createFenceService(context, member.fences);
    const tieBreak: TieBreak = new TieBreak(context, { runner, member, fenceService });
    const failover = new LocalFailover(context, { runner, member });
    const leases = new LeaseGranter();
    const newest = new NewestReport();
    const leaderRole = new LeaderRole(context, {
      member,
      leases,
      fenceService,
      tieBreak,
      newest,
      createDrains: handlers.forDrains,
    });
    const stalls = new StallResponse(context, member.operations.slots, leaderRole);
    const statusPublisher = new StatusPublisher(readOnly(context), {
      leaderRole: {
        get leadership() {
          return leaderRole.leadership?.view;
        },
      },
      own: member.operations,
      newest,
      progress: outbox as Pick<Outbox, 'step' | 'hasMessages' | 'life'>,
      publish: (payload) => outbox.emit({ kind: 'gossip', topic: STATUS_TOPIC, payload }),
      send: (to, message) => outbox.send(to, message),
      observe: (report) => outbox.emit({ kind: 'status', report }),
    });
    const suspicion = new LeaderSuspicion(context);
    const members = new MemberList(context, first);
    const shutdown = new ShutdownController(context, {
      member,
      raiseIncarnation: init.raiseIncarnation,
      isAnnouncing: (): boolean => rollback.isAnnouncing,
    });
    const rollback = new RollbackDetector(context, {
      lineage: init.lineage,
      records: stored.records,
      persist: (batch, done) =>
        persist(batch, (atMs) => {
          context.nowMs = atMs;
          done();
        }),
      members,
      leases,
      leaderRole,
      outdated: (error) => shutdown.excluded(error),
    });
    const requests = handlers.forClients(context, { member, tieBreak, shutdown, statusPublisher });
    const api = handlers.forLeader(context);
    const recipients = {
      member,
      failover,
      fenceService,
      leases,
      requests,
      api,
      statusPublisher,
      rollback,
      members,
      leaderRole,
      shutdown,
      ignoresRaft: () => stalls.yields || tieBreak.isTakingOver,
    };
    this.#messages = new MessageRouter(context, recipients);
    this.#membershipDriver = new MembershipDriver(context, { leases, suspicion, leaderRole, rollback });
    this.#view = new NodeView(context, member, rollback);
    this.#member = member;
    this.#tieBreak = tieBreak;
    this.#invariants = new StepInvariants(context, member, tieBreak);
    outbox.invariants = this.#invariants;
    outbox.isLeader = () => replica.isLeader;
    this.#leaderRole = leaderRole;
    this.#requests = requests;
    this.#statusPublisher = statusPublisher;
    this.#members = members;
    this.#shutdown = shutdown;
    this.#rollback = rollback;
    const lifecycleDriver = new LifecycleDriver(context, { member, leaderRole });
    const warmup = new PolicyEngineWarmup(readOnly(context), member.operations, (input) =>
      outbox.emit({ kind: 'prepare', input }),
    );
    this.#watches = [suspicion, rollback, failover.peers.calls];
    this.#roles = [
      new TimingFollower(context, member),
      new Founder(context),
      members,
      new ExpiryEnforcer(context, member),
      guarded(context, 'the failover without a leader', failover),
      member,
      tieBreak.silentPeers,
      tieBreak,
      new LeaderPlacement(context),
      new ObjectStoreMonitor(context, member.operations.attributes),
      leaderRole,
      // After those who order fencing, so that they can withdraw an order before it is carried out.
      followed(timers, 'fence agents', fenceService),
      followed(timers, 'client requests', requests),
      followed(timers, 'status', statusPublisher),
      lifecycleDriver,
      new QuorumRecorder(readOnly(context), outbox.log),
      shutdown,
      stalls,
      guarded(
        context,
        'the warm-up of the policy engine',
        followed(timers, 'warm-up of the policy engine', warmup),
      ),
    ];
    this.#offlineRoles = [
      followed(timers, 'notice of an outdated store', rollback),
      member,
      followed(timers, 'client requests', requests),
      shutdown,
    ];
    lifecycle.send('booted');
    if (outbox.isOffline) return;
    outbox.log('info', 'booted', `${self} started (incarnation ${incarnation})`, { node: self, incarnation });
  }

  handle(input: NodeInput, nowMs: number, wallMs: number): void {
    this.#context.nowMs = nowMs;
    this.#context.wallMs = this.#context.clock.advance(nowMs, wallMs);
    const { isOffline } = this.#context.outbox;
    if (isOffline && !OFFLINE_INPUTS.has(input.kind)) return;
    // Timers run first, so that a node that was paused notices the pause before it obeys queued commands (rule 7).
    if (!isOffline) this.#tickCores();
    switch (input.kind) {
      case 'tick':
        this.#context.replica.advance(nowMs);
        break;
      case 'message':
        this.#messages.receive(input.from, input.link, input.message as Envelope);
        break;
      case 'gossip':
        this.#statusPublisher.receiveGossip(input.from, input.topic, input.payload);
        break;
      case 'agentResult':
        this.#member.agentResult(input.result);
        break;
      case 'processEnded':
        this.#member.operations.processExited(input.resource, nowMs);
        break;
      case 'fenceResult':
        if (!this.#context.fenceAgents.result(input.result)) this.#member.fenceResult(input.result);
        break;
      case 'computed':
        this.#leaderRole.leadership?.planner.computed(input.token, input.result);
        break;
      case 'forecastComputed':
        this.#leaderRole.leadership?.forecastComputed(input.token, input.idle);
        this.#statusPublisher.markChanged();
        break;
      case 'request':
        this.#requests.accept(input.requestId, input.request);
        break;
      case 'watchdog':
        this.#member.watchdog(input.armedTimeoutMs);
        break;
      case 'witnessObject':
        this.#context.witnessObjects.recordResponse(input.action, input.object, input.answer, nowMs);
        break;
      case 'peerProbed':
        this.#tieBreak.peerProbed(input.token, input.finding);
        break;
      case 'excluded':
        this.#shutdown.excluded(input.error);
        break;
      case 'shutdown':
        this.#shutdown.begin(input.timeoutMs);
        break;
      default:
        break;
    }
    // Ticks, messages and gossip arrive on an idle node too. They wake the roles only if they change something.
    if (input.kind !== 'tick' && input.kind !== 'message' && input.kind !== 'gossip')
      this.#context.dirtyFlags.dirty = true;
    this.settle(nowMs, wallMs);
  }

  /** Advances all components until none can make further progress. */
  settle(nowMs: number, wallMs: number): void {
    const context = this.#context;
    const { replica, outbox, dirtyFlags, timers } = context;
    context.nowMs = nowMs;
    context.wallMs = context.clock.advance(nowMs, wallMs);
    if (nowMs >= this.#dueMs) dirtyFlags.dirty = true;
    const nowSeconds = Math.floor(context.wallMs / 1000);
    if (
      nowSeconds !== replica.ruleTime?.nowSeconds &&
      replica.setRuleTime({ nowSeconds, utcOffsetSeconds: utcOffsetOf(context) })
    )
      dirtyFlags.dirty = true;
    let round = 0;
    for (; round < MAX_ROUNDS; round++) {
      this.#membershipDriver.flush();
      if (replica.flush(nowMs)) dirtyFlags.dirty = true;
      this.#handleConsensusEvents();
      if (dirtyFlags.dirty) {
        dirtyFlags.dirty = false;
        timers.beginRound();
        if (!outbox.isOffline) {
          this.#shutdown.watchOwnRecord();
          this.#rollback.watchOwnRecord();
        }
        for (const role of outbox.isOffline ? this.#offlineRoles : this.#roles) role.advance();
        if (context.waits.endRound()) this.#statusPublisher.markChanged();
      }
      while (outbox.loopback.length > 0) {
        this.#messages.receivePart(context.options.name, 0, outbox.loopback.shift() as PeerMessage);
      }
      if (!dirtyFlags.dirty && !replica.busy && !context.membership.hasOutputs()) break;
    }
    if (round === MAX_ROUNDS)
      outbox.log('error', 'unsettled', `internal error: the node has not settled after ${round} rounds`, {
        timer: timers.soonest ?? null,
      });
    this.#invariants.state();
    // A heartbeat extends the lease without advancing the roles, so its end is no timer of theirs.
    const { untilMs } = this.#member.lease;
    this.#dueMs = Math.min(timers.dueMs, untilMs > nowMs ? untilMs : NEVER);
  }

  nextDeadlineMs(): number {
    const { membership, replica, outbox } = this.#context;
    if (outbox.isOffline) return Math.min(this.#dueMs, replica.nextDeadlineMs());
    return Math.min(
      this.#dueMs,
      soonestMs(this.#watches),
      membership.nextDeadlineMs(),
      replica.nextDeadlineMs(),
      // A leader needs no Raft timer: its heartbeats go out with the membership heartbeats, at most one interval away.
      this.#leaderRole.leadership ? NEVER : replica.consensus.nextDeadlineMs(),
    );
  }

  inspect(): NodeInspection {
    return this.#view;
  }

  audits(): readonly AuditRecord[] {
    return this.#context.replica.state.audits.records;
  }

  dashboardTokens(): readonly PageToken[] {
    return this.#context.replica.state.dashboardTokens.list;
  }

  dashboardAuthority(): PageAuthority | undefined {
    return this.#context.replica.state.dashboardTokens.authority;
  }

  configuration(): RevisionedConfiguration {
    return this.#context.replica.state.configuration;
  }

  nodes(): readonly { readonly name: string; readonly online: boolean }[] {
    return [...this.#context.replica.state.members.values()].map(({ name, status }) => ({
      name,
      online: status === 'admitted' && this.#members.seemsAlive(name),
    }));
  }

  addressesOf(node: string): readonly string[] | undefined {
    return this.#context.replica.state.members.get(node)?.addresses;
  }

  detectorTiming(): { heartbeatIntervalMs: number; detectionTimeoutMs: number } {
    const { heartbeatMs, detectionMs } = this.#context.timing;
    return { heartbeatIntervalMs: heartbeatMs, detectionTimeoutMs: detectionMs };
  }

  isLinkSilent(peer: string, link: number): boolean {
    const links = this.#context.membership.peer(peer)?.links ?? [];
    return links.some((each) => Number(each.link) === link && !each.up);
  }

  /** Returns a node's transient attributes: current values for this node, replicated values for others. */
  attributesOf(node: string, isReplicated = false): Readonly<Record<string, string>> {
    const { replica, options } = this.#context;
    return node === options.name && !isReplicated
      ? this.#member.operations.attributes.toRecord()
      : replica.state.attributes.of(node);
  }

  status(): StatusReport {
    return this.#statusPublisher.now();
  }

  #tickCores(): void {
    const { membership, replica, nowMs } = this.#context;
    const beats = nowMs >= membership.nextDeadlineMs();
    if (beats) {
      membership.tick(nowMs);
      this.#leaderRole.extendLease();
    }
    for (const watch of this.#watches) watch.advance();
    if (nowMs >= replica.consensus.nextDeadlineMs() && (beats || !this.#leaderRole.leadership))
      replica.consensus.tick(nowMs);
  }

  #handleConsensusEvents(): void {
    const { replica, outbox, dirtyFlags } = this.#context;
    const { consensus } = replica;
    if (replica.events.length > 0) {
      for (const event of replica.events) {
        if (event.type === 'vote-refused') logRefusedVote(outbox, this.#refusedVotes, event);
        else dirtyFlags.dirty = true;
        if (event.type === 'disk-hung')
          outbox.log('error', event.type, 'disk writes to the store have stalled: stepping down as leader', {
            term: event.term,
          });
        if (event.type !== 'member-regressed') continue;
        const problem = `the node had acknowledged log entry ${event.acknowledged}, but no longer has it`;
        const peerId = this.#members.peerIdOf(event.member) ?? '';
        this.#leaderRole.leadership?.admissions.outdated(event.member, peerId, problem);
      }
      replica.events = [];
    }
    if (consensus.leader !== this.#leader) {
      this.#leader = consensus.leader;
      this.#requests.leaderChanged(this.#leader);
      this.#membershipDriver.leaderChanged(this.#leader);
      outbox.log('info', 'leader-changed', `the leader is ${this.#leader ?? 'unknown'}`, {
        leader: this.#leader ?? null,
        term: consensus.term,
      });
    }
    this.#leaderRole.syncWithConsensus();
    if (!this.#members.needsSync()) return;
    dirtyFlags.dirty = true;
    for (const name of this.#members.sync()) this.#messages.forget(name);
  }
}
