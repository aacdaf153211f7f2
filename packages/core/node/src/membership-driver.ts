import type { MembershipEvent } from '@holdfast/membership';
import type { PledgeNews } from '@holdfast/protocol';
import type { LeaderSuspicion } from './authority/leader-suspicion.ts';
import type { LeaseGranter } from './authority/lease-granter.ts';
import type { RollbackDetector } from './incarnations/rollback-detector.ts';
import type { LeaderRole } from './leader/leader-role.ts';
import type { Uses } from './node-context.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'incarnation'
  | 'dirtyFlags'
  | 'oneWayPeers'
  | 'stalledReports'
  | 'clock'
  | 'nowMs'
>;

/** The components that consume membership events or piggyback on heartbeats. */
export interface MembershipDriverParts {
  readonly leases: LeaseGranter;
  readonly suspicion: LeaderSuspicion;
  readonly leaderRole: LeaderRole;
  readonly rollback: RollbackDetector;
}

const CONTACT_LOST: ReadonlySet<MembershipEvent['type']> = new Set([
  'peer-unreachable',
  'peer-silent',
  'peer-lost',
  'link-down',
]);

/** Sends the membership layer's heartbeats with piggybacked lease messages, and dispatches its events. */
export class MembershipDriver {
  readonly #context: Context;
  readonly #parts: MembershipDriverParts;

  constructor(context: Context, parts: MembershipDriverParts) {
    this.#context = context;
    this.#parts = parts;
  }

  flush(): void {
    const { membership, replica, outbox, clock, nowMs, incarnation } = this.#context;
    if (this.#parts.leases.unanswered.size > 0) this.#answerFirstRequests();
    if (!membership.hasOutputs()) return;
    const { messages, events } = membership.takeOutputs();
    const { leader, term } = replica.consensus;
    const { leadership } = this.#parts.leaderRole;
    const contactMs = leadership ? replica.consensus.quorumContactMs() : undefined;
    let pledge: PledgeNews | undefined | null = null;
    for (const { to, link, message } of messages) {
      const number = Number(link);
      if (message.type !== 'heartbeat') {
        outbox.send(to, { kind: 'membership', body: message }, number);
        continue;
      }
      outbox.send(to, { kind: 'membership', body: message, wallMs: clock.hostTimeAt(nowMs) }, number);
      if (pledge === null) pledge = this.#parts.rollback.pledgeUpdate();
      if (pledge) outbox.send(to, pledge, number);
      if (to === leader) {
        const complaint = this.#context.stalledReports.complaint(this.#context);
        outbox.send(to, { kind: 'leaseAsk', incarnation, sentAtMs: nowMs, ...complaint }, number);
      }
      const grant = leadership?.admissions.losses.mayExtendLease(to)
        ? this.#parts.leases.grant(to, term, contactMs)
        : undefined;
      if (grant) outbox.send(to, { ...grant, configIndex: replica.state.configIndex }, number);
    }
    for (const event of events) this.#handleEvent(event);
  }

  /** Requests a lease from a new leader at once. Starts would otherwise be refused for two heartbeats. */
  leaderChanged(leader: string | undefined): void {
    const { outbox, options, incarnation, nowMs } = this.#context;
    if (leader !== undefined && leader !== options.name)
      outbox.send(leader, { kind: 'leaseAsk', incarnation, sentAtMs: nowMs });
  }

  #answerFirstRequests(): void {
    const { replica, outbox } = this.#context;
    const { leases, leaderRole } = this.#parts;
    const contactMs = replica.consensus.quorumContactMs();
    // A leader that has just been elected learns of its majority with the replies to its first heartbeat.
    if (leaderRole.leadership && contactMs === undefined) return;
    for (const to of leases.unanswered) {
      const isAllowed = leaderRole.leadership?.admissions.losses.mayExtendLease(to);
      const grant = isAllowed ? leases.grant(to, replica.consensus.term, contactMs) : undefined;
      if (grant) outbox.send(to, grant);
    }
    leases.unanswered.clear();
  }

  #handleEvent(event: MembershipEvent): void {
    const { outbox, replica, nowMs, dirtyFlags, oneWayPeers, timing } = this.#context;
    dirtyFlags.dirty = true;
    const { type } = event;
    if (type === 'own-health-changed') {
      outbox.log('info', type, `the health of this node changed to "${event.health}"`, {
        health: event.health,
        lateMs: event.lateMs,
      });
      return;
    }
    if (type === 'peer-health-changed' || type === 'peer-progress-changed') return;
    if (type === 'peer-suspected' || CONTACT_LOST.has(type)) oneWayPeers.check(event.peer, nowMs, timing);
    if (type === 'peer-restarted') oneWayPeers.noteRestart(event.peer, nowMs);
    const level = type !== 'link-down' && CONTACT_LOST.has(type) ? 'warn' : 'debug';
    outbox.log(level, type, `${event.peer}: ${type}`, { ...event });
    if (type === 'peer-suspected' || type === 'peer-silent' || type === 'peer-lost')
      this.#parts.suspicion.suspect(event.peer);
    if (type === 'peer-left' || type === 'peer-restarted') replica.consensus.leaderExited(event.peer, nowMs);
  }
}
