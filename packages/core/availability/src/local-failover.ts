import { ELECTION_DETECTIONS, isBelowFloor, isCutOff, type TimedPart } from '@holdfast/cluster-state';
import type { GraphAction } from '@holdfast/model';
import type { Runner } from '@holdfast/operations';
import { availableFamilies, type FloatingService, type LocalSituation } from '@holdfast/planning';
import { NEVER } from '@holdfast/ports';
import type { ServiceStanding, Standings } from '@holdfast/protocol';
import { isProbe } from '@holdfast/transition';
import { findAbsent } from './absent-peers.ts';
import { AddressProbes } from './address-probes.ts';
import { type Candidate, DRAINED_SCORE, elect, PINNED_SCORE } from './election.ts';
import { LocalFamily } from './local-family.ts';
import type { LocalNode, LocalRole } from './local-node.ts';
import { PeerStandings } from './peer-standings.ts';

/** The number of runs of the policy engine in one step, so that many services cannot delay a heartbeat. */
const PLANS_PER_STEP = 4;

/**
 * Runs the resources that prefer availability while a leader cannot (rule 30): while a peer is absent, while this node
 * has no authority, and while two nodes run one service. While the leader's node does this, so do all others.
 */
export class LocalFailover implements TimedPart {
  readonly peers: PeerStandings;
  readonly #context: LocalNode;
  readonly #member: LocalRole;
  readonly #probes: AddressProbes;
  /**
   * Until when a new daemon tries to reach its peers, which takes name lookups, handshakes and perhaps a second dial.
   * Its configuration may be outdated, so it does nothing by itself before that.
   */
  readonly #triedAtMs: number;
  #families: readonly LocalFamily[] = [];
  #configIndex = -1;
  #leaderConfigIndex = 0;
  #mode: Standings['mode'] = 'idle';
  /** When this node last left the mode `idle`. */
  #askedMs = 0;
  #actsUntilMs = Number.NEGATIVE_INFINITY;
  #unauthorizedSinceMs: number | undefined;
  /** The services that also run on a peer, with whether that is recorded in the history. */
  readonly #overlaps = new Map<string, boolean>();

  constructor(context: LocalNode, parts: { member: LocalRole; runner: Runner }) {
    this.#context = context;
    this.#member = parts.member;
    this.peers = new PeerStandings(context);
    this.#probes = new AddressProbes(context, parts.runner);
    this.#triedAtMs = context.nowMs + context.timing.linksReturnMs;
  }

  /** Records the log index of a configuration that is committed, although this node may never get it. */
  noteLeaderConfiguration(index: number): void {
    this.#leaderConfigIndex = Math.max(this.#leaderConfigIndex, index);
  }

  advance(): void {
    const { availability, dirtyFlags, replica } = this.#context;
    if (!replica.isBehind) this.#followConfiguration();
    if (this.#families.length > 0 && !this.#context.autonomy.mustStopAll) this.#manage();
    else {
      this.#mode = 'idle';
      this.peers.stop();
    }
    if (availability.isLocal === (this.#mode === 'acting')) return;
    availability.isLocal = !availability.isLocal;
    dirtyFlags.dirty = true;
  }

  #followConfiguration(): void {
    const { state, facts } = this.#context.replica;
    if (state.configIndex === this.#configIndex || isBelowFloor(state)) return;
    this.#configIndex = state.configIndex;
    this.#families = availableFamilies(state.configuration.configuration, facts).map(
      (each) => new LocalFamily(this.#context, this.#member.operations, each),
    );
  }

  #manage(): void {
    const { nowMs } = this.#context;
    const hasAuthority = this.#member.admitted && this.#member.lease.holds(nowMs);
    const { absent, isImminent } = findAbsent(this.#context, this.#triedAtMs, hasAuthority);
    const peers = this.peers.current();
    const isAsked = [...peers.values()].some(({ message }) => message.mode !== 'idle');
    const isLeaderless = this.#isLeaderless(hasAuthority);
    const wasIdle = this.#mode === 'idle';
    if (wasIdle && absent.length === 0 && !isImminent && !isLeaderless && !isAsked) {
      this.peers.stop();
      return;
    }
    // A service that may only arrive by migration must still be taken over if its source is lost.
    const { slots } = this.#member.operations;
    const isBegun = (id: string) => !slots.expected.has(id) || Boolean(slots.get(id)?.activeSince);
    const active = new Set(slots.possiblyActive().filter(isBegun));
    const held = new Set(
      this.#services().filter(({ primitives }) => primitives.some((id) => active.has(id))),
    );
    const hasRival = [...peers.values()].some(
      ({ message, services }) =>
        message.mode === 'acting' && [...held].some(({ id }) => services.get(id)?.holds),
    );
    // A leader would stop what a follower has taken over beside it. Its node therefore decides for those that have a
    // lease, and joins those that have none.
    const { isLeader, consensus } = this.#context.replica;
    const defers = hasAuthority && !isLeader;
    const joins =
      isLeader &&
      [...peers.values()].some(({ message }) => message.mode === 'acting' && !message.isDelegated);
    // The extra timeout lets returning nodes settle their overlaps before a leader sees them and chooses differently.
    if ((absent.length > 0 && !defers) || isLeaderless || hasRival || joins)
      this.#actsUntilMs = nowMs + this.#context.timing.detectionMs;
    const isDelegated =
      nowMs >= this.#actsUntilMs && peers.get(consensus.leader ?? '')?.message.mode === 'acting';
    const isExpected = isImminent || absent.length > 0;
    this.#mode = nowMs < this.#actsUntilMs || isDelegated ? 'acting' : isExpected ? 'preparing' : 'idle';
    const more = isLeader ? { holders: this.peers.holders() } : { isDelegated };
    if (wasIdle) this.#askedMs = nowMs;
    if (this.#member.record?.witness !== false) {
      // A witness runs nothing, but as the leader it notifies the others when to act.
      const services = this.#services().map(({ id }) => ({ id, holds: false, score: null }));
      this.peers.send({ mode: this.#mode, services, ...more }, []);
      return;
    }
    const planned = this.#mode === 'idle' ? [] : this.#plan({ isLast: this.#isLast(), hasAuthority });
    const standings = new Map(
      this.#families.flatMap((family) =>
        family.definition.services.map(
          (each) => [each.id, this.#standing(family, each, held.has(each))] as const,
        ),
      ),
    );
    // A node that has not planned everything yet would understate its scores.
    const isPlanned = this.#families.every(({ plan }) => plan);
    this.peers.send(
      { mode: isPlanned ? this.#mode : 'idle', services: [...standings.values()], ...more },
      absent,
    );
    // Without a leader, a move to a preferred node would ignore `move-back-after` and whatever else only a leader knows.
    const preempts = hasAuthority && absent.length > 0;
    for (const family of planned) this.#run(family, standings, preempts);
  }

  /** Returns true if this node has had no authority for longer than an election takes, or a leader cannot act. */
  #isLeaderless(hasAuthority: boolean): boolean {
    const { nowMs, timing, replica, timers } = this.#context;
    this.#unauthorizedSinceMs = hasAuthority ? undefined : (this.#unauthorizedSinceMs ?? nowMs);
    const atMs = Math.min(
      Math.max(
        this.#triedAtMs,
        (this.#unauthorizedSinceMs ?? NEVER) + ELECTION_DETECTIONS * timing.detectionMs,
      ),
      (replica.consensus.commitStalledSinceMs ?? NEVER) + timing.detectionMs,
    );
    const hosts = replica.isLeader
      ? [...replica.state.members.values()].filter(({ witness }) => !witness)
      : [];
    return (
      timers.hasPassed('failover without a leader', atMs) ||
      hosts.some(({ name }) => isCutOff(this.#context, name))
    );
  }

  /** Returns true if this node is in contact with no other that could run a resource. */
  #isLast(): boolean {
    const { replica, membership, mesh, options } = this.#context;
    const isInContact = (name: string) =>
      !mesh.monitors(name) || /^(alive|suspected)$/.test(membership.stateOf(name) ?? '');
    return [...replica.state.members.values()].every(
      ({ name, witness }) => witness || name === options.name || !isInContact(name),
    );
  }

  #services(): FloatingService[] {
    return this.#families.flatMap(({ definition }) => definition.services);
  }

  /** Returns the families whose plans are up to date. The others follow in the next steps. */
  #plan(situation: LocalSituation): LocalFamily[] {
    let runs = 0;
    const planned = this.#families.filter((family) => {
      if (runs === PLANS_PER_STEP) return false;
      if (family.update(situation)) runs++;
      return true;
    });
    if (planned.length < this.#families.length) this.#context.timers.after('failover without a leader', 1);
    return planned;
  }

  #standing({ plan }: LocalFamily, { id }: FloatingService, holds: boolean): ServiceStanding {
    const { mesh, replica, options } = this.#context;
    const suitability = this.#mode === 'idle' ? undefined : plan?.services.get(id);
    // What an earlier incarnation left may be gone. It blocks a takeover until its probe, but displaces no holder.
    if (holds && !suitability?.isActive) return { id, holds, score: null };
    if (suitability?.isUnmanaged) return { id, holds, score: holds ? PINNED_SCORE : null };
    // Non-voters do not hear each other, so one of several cannot know whether a service runs.
    const isUninformed =
      !holds &&
      mesh.isLeaf(options.name) &&
      [...replica.state.members.keys()].some((name) => name !== options.name && mesh.isLeaf(name));
    const abstains = isUninformed || (!holds && this.#mayBeExclusive(id));
    const score = abstains ? null : (suitability?.score ?? null);
    const isDrained = replica.state.drain.standbyNode === options.name;
    return { id, holds, score: isDrained && score !== null ? DRAINED_SCORE : score };
  }

  /** Returns true if this node knows that its configuration is outdated, so the service may be exclusive by now. */
  #mayBeExclusive(id: string): boolean {
    const { state, consensus } = this.#context.replica;
    const leader = this.peers.current().get(consensus.leader ?? '');
    return this.#leaderConfigIndex > state.configIndex || leader?.services.has(id) === false;
  }

  #run(family: LocalFamily, standings: ReadonlyMap<string, ServiceStanding>, preempts: boolean): void {
    const { options, replica } = this.#context;
    const { services } = family.definition;
    const isAwaiting = this.peers.isAwaiting(this.#askedMs);
    let isVacant = services.length === 0;
    const forbidden = services.filter((service) => {
      const own = { node: options.name, holds: false, score: null, ...standings.get(service.id) };
      // A node that is returning has no say until it has stated its scores and a leader could use it.
      const others = this.peers
        .candidates(service.id)
        .filter(
          ({ node, holds }) => !preempts || holds || replica.state.members.get(node)?.status === 'admitted',
        );
      const winner = elect([own, ...others], preempts);
      isVacant ||= !others.some(({ holds }) => holds);
      if (!own.holds || family.plan?.services.get(service.id)?.isActive)
        this.#followOverlap(service, own, others, winner);
      if (winner !== options.name) return true;
      if (own.holds) return false;
      const areFree = this.#probes.areFree(family.plan?.services.get(service.id)?.starts ?? []);
      return !areFree || isAwaiting || this.#isInMaintenanceElsewhere(service);
    });
    for (const action of family.due(this.#mode === 'acting' ? forbidden : [])) {
      if (action.operation === 'start' && this.#mode === 'acting') this.#start(family, action, standings);
      else if (this.#mode === 'acting' || isProbe(action)) family.run(action);
    }
    if (this.#mode === 'acting') family.retryFailed(isVacant, this.#isLast());
  }

  #start(family: LocalFamily, action: GraphAction, standings: ReadonlyMap<string, ServiceStanding>): void {
    const { outbox, options } = this.#context;
    const resource = action.resource?.id ?? '';
    const service = family.definition.services.find(({ primitives }) => primitives.includes(resource));
    if (service && !standings.get(service.id)?.holds) {
      const message = `${options.name} starts ${service.id} without fencing, because it prefers availability`;
      outbox.log('warn', 'takeover', message, { resource: service.id, node: options.name });
    }
    const probed = this.#probes.isSilent(resource) ? { CRM_meta_address_probed: 'true' } : {};
    family.run({ ...action, attributes: { ...action.attributes, ...probed } });
  }

  /** Rule 21: a service stays with a node in maintenance, even if that node is silent. */
  #isInMaintenanceElsewhere({ primitives }: FloatingService): boolean {
    const { replica, maintenanceScope, options } = this.#context;
    return primitives.some((id) =>
      replica.state.owners
        .get(id)
        ?.some(({ node }) => node !== options.name && maintenanceScope.coversInstance(id, node)),
    );
  }

  /**
   * Records an overlap on the node that must give way. The other node announces the addresses when the overlap begins
   * and when it ends, because the neighbours may have learned the wrong host.
   */
  #followOverlap(
    service: FloatingService,
    own: Candidate,
    others: Candidate[],
    winner: string | undefined,
  ): void {
    const { outbox } = this.#context;
    const rivals = own.holds ? others.filter(({ holds }) => holds).map(({ node }) => node) : [];
    const isRecorded = this.#overlaps.get(service.id);
    const hasBegunOrEnded = rivals.length > 0 !== this.#overlaps.has(service.id);
    if (winner === own.node && own.holds && hasBegunOrEnded)
      for (const id of service.primitives) {
        const slot = this.#member.operations.slots.get(id);
        if (slot?.activeSince) this.#probes.announce(slot.lastAction);
      }
    const records = rivals.length > 0 && winner !== own.node && !isRecorded;
    if (records) {
      const nodes = [own.node, ...rivals].sort();
      const outcome = own.score === PINNED_SCORE ? 'keeps it, because it is unmanaged' : 'gives way';
      const message = `${service.id} ran on ${nodes.join(' and ')} at the same time; ${own.node} ${outcome}`;
      outbox.log('warn', 'overlap', message, { resource: service.id, node: own.node, nodes });
    }
    if (rivals.length === 0) this.#overlaps.delete(service.id);
    else this.#overlaps.set(service.id, records || isRecorded === true);
  }
}
