import { soonestMs, type TimedPart, utcOffsetOf } from '@holdfast/cluster-state';
import type { RevisionedConfiguration } from '@holdfast/model';
import { PolicyEngineWarmup } from '@holdfast/planning';
import { NEVER } from '@holdfast/ports';
import type {
  AuditRecord,
  DashboardAuthority,
  DashboardToken,
  Envelope,
  PeerMessage,
  StatusReport,
} from '@holdfast/protocol';
import { QuorumRecorder } from '@holdfast/status';
import { ObjectStoreMonitor } from './authority/object-store-monitor.ts';
import { guarded } from './error-boundaries.ts';
import type { NodeInput, NodeInspection } from './io.ts';
import { LeaderPlacement } from './leader/leader-placement.ts';
import { Founder } from './leader/nodes/founder.ts';
import { LifecycleDriver } from './lifecycle/lifecycle-driver.ts';
import { readOnly } from './node-context.ts';
import { createParts, type NodeParts } from './node-parts.ts';
import type { ClockedContext, RunningNodeInit } from './node-services.ts';
import { OlderPeers } from './older-peers.ts';
import { logRefusedVote } from './replicated/refused-votes.ts';
import { ExpiryEnforcer } from './tickets/expiry-enforcer.ts';
import { followed } from './timers.ts';
import { TimingFollower } from './timing-follower.ts';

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

/**
 * Returns the parts that are advanced when something has changed or is due. A round is repeated until nothing changes,
 * so the order never decides whether a part sees a change. It decides what happens within one step.
 */
function rolesOf(parts: NodeParts): TimedPart[] {
  const { context, member, failover, tieBreak, leaderRole, fenceService, requests, statusPublisher } = parts;
  const { timers, outbox } = context;
  const warmup = new PolicyEngineWarmup(readOnly(context), member.operations, (input) =>
    outbox.emit({ kind: 'prepare', input }),
  );
  return [
    // The timing and the list of nodes come first, because all later parts read them.
    new TimingFollower(context, member),
    new Founder(context),
    parts.members,
    new OlderPeers(context, (error) => parts.shutdown.excluded(error)),
    // These two run operations without a leader. The member follows, and reports them in the same round.
    new ExpiryEnforcer(context, member),
    guarded(context, 'the failover without a leader', failover),
    member,
    // A peer that is found powered off is lost to the tie and to the leader at once.
    tieBreak.silentPeers,
    tieBreak,
    // A leader that is to hand over does so before it begins new work.
    new LeaderPlacement(context),
    new ObjectStoreMonitor(context, member.operations.attributes),
    leaderRole,
    // After those who order fencing, so that they can withdraw an order before it is carried out.
    followed(timers, 'fence agents', fenceService),
    // Responses, the status and the history describe the result of the round.
    followed(timers, 'client requests', requests),
    followed(timers, 'status', statusPublisher),
    new LifecycleDriver(context, { member, leaderRole }),
    new QuorumRecorder(readOnly(context), outbox.log),
    // An exit takes effect after the step, so everything above has had its last word.
    parts.shutdown,
    // No other part of this round depends on these two.
    parts.stalls,
    guarded(
      context,
      'the warm-up of the policy engine',
      followed(timers, 'warm-up of the policy engine', warmup),
    ),
  ];
}

/** One incarnation of a node. Gives each input to its part, and then advances the roles until they have settled. */
export class RunningNode {
  readonly #context: ClockedContext;
  readonly #parts: NodeParts;
  /** Components that are advanced on every input. They cost almost nothing when idle. */
  readonly #watches: readonly TimedPart[];
  readonly #roles: readonly TimedPart[];
  /** The components that replace both lists while the node is offline (`Outbox.isOffline`). */
  readonly #offlineRoles: readonly TimedPart[];
  readonly #refusedVotes = new Map<string, string>();
  #leader: string | undefined;
  #dueMs = Number.NEGATIVE_INFINITY;

  constructor(init: RunningNodeInit) {
    this.#parts = createParts(init);
    const { context, suspicion, rollback, failover, member, requests, shutdown } = this.#parts;
    const { outbox, replica, timers, lifecycle, incarnation } = context;
    const self = init.options.name;
    this.#context = context;
    outbox.invariants = this.#parts.invariants;
    outbox.isLeader = () => replica.isLeader;
    this.#watches = [suspicion, rollback, failover.peers.calls];
    this.#roles = rolesOf(this.#parts);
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
        this.#parts.messages.receive(input.from, input.link, input.message as Envelope);
        break;
      case 'gossip':
        this.#parts.statusPublisher.receiveGossip(input.from, input.topic, input.payload);
        break;
      case 'agentResult':
        this.#parts.member.agentResult(input.result);
        break;
      case 'processEnded':
        this.#parts.member.operations.processExited(input.resource, nowMs);
        break;
      case 'fenceResult':
        if (!this.#context.fenceAgents.result(input.result)) this.#parts.member.fenceResult(input.result);
        break;
      case 'computed':
        this.#parts.leaderRole.leadership?.planner.computed(input.token, input.result);
        // A plan without actions causes no report, but ends waits.
        this.#parts.statusPublisher.markChanged();
        break;
      case 'forecastComputed':
        this.#parts.leaderRole.leadership?.forecastComputed(input.token, input.idle);
        this.#parts.statusPublisher.markChanged();
        break;
      case 'request':
        this.#parts.requests.accept(input.requestId, input.request);
        break;
      case 'watchdog':
        this.#parts.member.watchdog(input.armedTimeoutMs);
        break;
      case 'witnessObject':
        this.#context.witnessObjects.recordResponse(input.action, input.object, input.answer, nowMs);
        break;
      case 'peerProbed':
        this.#parts.tieBreak.peerProbed(input.token, input.finding);
        break;
      case 'excluded':
        this.#parts.shutdown.excluded(input.error);
        break;
      case 'shutdown':
        this.#parts.shutdown.begin(input.timeoutMs);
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
      this.#parts.membershipDriver.flush();
      if (replica.flush(nowMs)) dirtyFlags.dirty = true;
      this.#handleConsensusEvents();
      if (dirtyFlags.dirty) {
        dirtyFlags.dirty = false;
        timers.beginRound();
        if (!outbox.isOffline) {
          this.#parts.shutdown.watchOwnRecord();
          this.#parts.rollback.watchOwnRecord();
        }
        for (const role of outbox.isOffline ? this.#offlineRoles : this.#roles) role.advance();
        if (context.waits.endRound()) this.#parts.statusPublisher.markChanged();
      }
      while (outbox.loopback.length > 0) {
        this.#parts.messages.receivePart(context.options.name, 0, outbox.loopback.shift() as PeerMessage);
      }
      if (!dirtyFlags.dirty && !replica.busy && !context.membership.hasOutputs()) break;
    }
    if (round === MAX_ROUNDS)
      outbox.log('error', 'unsettled', `internal error: the node has not settled after ${round} rounds`, {
        timer: timers.soonest ?? null,
      });
    this.#parts.invariants.state();
    // A heartbeat extends the lease without advancing the roles, so its end is no timer of theirs.
    const { untilMs } = this.#parts.member.lease;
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
      this.#parts.leaderRole.leadership ? NEVER : replica.consensus.nextDeadlineMs(),
    );
  }

  inspect(): NodeInspection {
    return this.#parts.view;
  }

  isInMaintenance(instance: string, node: string): boolean {
    return this.#context.maintenanceScope.coversInstance(instance, node);
  }

  audits(): readonly AuditRecord[] {
    return this.#context.replica.state.audits.records;
  }

  stagedParts(id: string, parts: number): readonly string[] {
    return this.#context.replica.state.staged.partsOf(id, parts);
  }

  dashboardTokens(): readonly DashboardToken[] {
    return this.#context.replica.state.dashboardTokens.list;
  }

  dashboardAuthority(): DashboardAuthority | undefined {
    return this.#context.replica.state.dashboardTokens.authority;
  }

  configuration(): RevisionedConfiguration {
    return this.#context.replica.state.configuration;
  }

  nodes(): readonly { readonly name: string; readonly online: boolean }[] {
    return [...this.#context.replica.state.members.values()].map(({ name, status }) => ({
      name,
      online: status === 'admitted' && this.#parts.members.seemsAlive(name),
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
      ? this.#parts.member.operations.attributes.toRecord()
      : replica.state.attributes.of(node);
  }

  status(): StatusReport {
    return this.#parts.statusPublisher.now();
  }

  #tickCores(): void {
    const { membership, replica, nowMs } = this.#context;
    const beats = nowMs >= membership.nextDeadlineMs();
    if (beats) {
      membership.tick(nowMs);
      this.#parts.leaderRole.extendLease();
    }
    for (const watch of this.#watches) watch.advance();
    if (nowMs >= replica.consensus.nextDeadlineMs() && (beats || !this.#parts.leaderRole.leadership))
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
        const peerId = this.#parts.members.peerIdOf(event.member) ?? '';
        this.#parts.leaderRole.leadership?.admissions.outdated(event.member, peerId, problem);
      }
      replica.events = [];
    }
    if (consensus.leader !== this.#leader) {
      this.#leader = consensus.leader;
      this.#parts.requests.leaderChanged(this.#leader);
      this.#parts.membershipDriver.leaderChanged(this.#leader);
      outbox.log('info', 'leader-changed', `the leader is ${this.#leader ?? 'unknown'}`, {
        leader: this.#leader ?? null,
        term: consensus.term,
      });
    }
    this.#parts.leaderRole.syncWithConsensus();
    if (!this.#parts.members.needsSync()) return;
    dirtyFlags.dirty = true;
    for (const name of this.#parts.members.sync()) this.#parts.messages.forget(name);
  }
}
