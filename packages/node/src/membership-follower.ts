import type { MembershipEvent } from '@holdfast/membership';
import type { PledgeNews } from '@holdfast/protocol';
import type { LeaderSuspicion } from './authority/leader-suspicion.ts';
import type { LeaseDesk } from './authority/lease-desk.ts';
import type { LeaderSeat } from './leader/leader-seat.ts';
import type { LifeCheck } from './lives/life-check.ts';
import type { NodeContext } from './node-context.ts';

/** The components that consume membership events or piggyback on heartbeats. */
export interface MembershipAudience {
  readonly leases: LeaseDesk;
  readonly suspicion: LeaderSuspicion;
  readonly seat: LeaderSeat;
  readonly lives: LifeCheck;
}

const CONTACT_LOST: ReadonlySet<MembershipEvent['type']> = new Set([
  'peer-unreachable',
  'peer-lost',
  'link-down',
]);

/** Sends the membership layer's heartbeats with piggybacked lease messages, and dispatches its events. */
export class MembershipFollower {
  readonly #context: NodeContext;
  readonly #audience: MembershipAudience;

  constructor(context: NodeContext, audience: MembershipAudience) {
    this.#context = context;
    this.#audience = audience;
  }

  follow(): void {
    const { membership, replica, outbox, nowMs, incarnation } = this.#context;
    if (!membership.hasOutputs()) return;
    const { messages, events } = membership.takeOutputs();
    const { leader, term } = replica.consensus;
    const { leadership } = this.#audience.seat;
    const contactMs = leadership ? replica.consensus.quorumContactMs() : undefined;
    let news: PledgeNews | undefined | null = null;
    for (const { to, link, message } of messages) {
      const number = Number(link);
      outbox.send(to, { kind: 'membership', body: message }, number);
      if (message.type !== 'heartbeat') continue;
      if (news === null) news = this.#audience.lives.pledgeNews();
      if (news) outbox.send(to, news, number);
      if (to === leader) outbox.send(to, { kind: 'leaseAsk', incarnation, sentAtMs: nowMs }, number);
      const grant = leadership?.admissions.losses.mayExtendLease(to)
        ? this.#audience.leases.grant(to, term, contactMs)
        : undefined;
      if (grant) outbox.send(to, grant, number);
    }
    for (const event of events) this.#tell(event);
  }

  #tell(event: MembershipEvent): void {
    const { outbox, replica, nowMs, attention, deafPeers, membership, timing } = this.#context;
    attention.wanted = true;
    const { type } = event;
    if (type === 'own-health-changed') {
      outbox.log('info', type, `this member is ${event.health}`, {
        health: event.health,
        lateMs: event.lateMs,
      });
      return;
    }
    if (type === 'peer-health-changed') return;
    if (CONTACT_LOST.has(type)) deafPeers.look(membership, event.peer, nowMs, timing.detectionMs);
    const level = type === 'peer-lost' || type === 'peer-unreachable' ? 'warn' : 'debug';
    outbox.log(level, type, `${event.peer}: ${type}`, { ...event });
    if (type === 'peer-suspected' || type === 'peer-lost') this.#audience.suspicion.suspect(event.peer);
    if (type === 'peer-left' || type === 'peer-restarted') replica.consensus.leaderEnded(event.peer, nowMs);
  }
}
