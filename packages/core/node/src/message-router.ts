import type { LocalFailover } from '@holdfast/availability';
import { refusal } from '@holdfast/cluster-state';
import type { Message } from '@holdfast/consensus';
import type { FenceService } from '@holdfast/fencing';
import type { Message as MembershipMessage } from '@holdfast/membership';
import type { ApiResponse, Envelope, PeerMessage } from '@holdfast/protocol';
import type { StatusPublisher } from '@holdfast/status';
import type { LeaseGranter } from './authority/lease-granter.ts';
import type { RollbackDetector } from './incarnations/rollback-detector.ts';
import type { LeaderRole } from './leader/leader-role.ts';
import type { LocalNode } from './local/local-node.ts';
import type { Uses } from './node-context.ts';
import type { NodeList } from './node-list.ts';
import type { ClientRequests, LeaderRequests } from './request-handlers.ts';
import type { ShutdownController } from './shutdown-controller.ts';

type Context = Uses<
  | 'timing'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'incarnation'
  | 'dirtyFlags'
  | 'stalledReports'
  | 'clock'
  | 'nowMs'
>;

/** Older daemons reject a frame that contains the notice. */
const FENCED_NOTICE_LEVEL = 11;

/** Raft replies that count towards the recipient's majority. */
const SUPPORT: ReadonlySet<Message['type']> = new Set([
  'pre-vote-reply',
  'vote-reply',
  'append-reply',
  'append-refusal',
  'heartbeat-reply',
  'snapshot-part-reply',
]);

function isSupport({ type }: Message): boolean {
  return SUPPORT.has(type);
}

/** The components that receive messages. */
export interface Recipients {
  readonly member: LocalNode;
  readonly failover: LocalFailover;
  readonly fenceService: FenceService;
  readonly leases: LeaseGranter;
  readonly requests: ClientRequests;
  readonly api: LeaderRequests;
  readonly statusPublisher: StatusPublisher;
  readonly rollback: RollbackDetector;
  readonly members: NodeList;
  readonly leaderRole: LeaderRole;
  readonly shutdown: ShutdownController;
  /** Returns true while this node is cutting itself off from a stalled peer, or its peers off from itself. */
  readonly ignoresRaft: () => boolean;
}

/** Routes the messages from peers, and from this node to itself, to the responsible component. */
export class MessageRouter {
  readonly #context: Context;
  readonly #to: Recipients;

  constructor(context: Context, recipients: Recipients) {
    this.#context = context;
    this.#to = recipients;
  }

  receive(from: string, link: number, envelope: Envelope): void {
    const { rollback } = this.#to;
    const usable = rollback.screenEnvelope(from, envelope);
    if (usable === 'all') {
      this.#tellIfFenced(from, link, envelope);
      for (const part of envelope.parts) {
        if (!rollback.receive(from, envelope.life, part)) this.receivePart(from, link, part);
      }
      return;
    }
    for (const part of envelope.parts) {
      if (usable === 'none') {
        if (part.kind === 'outdated') rollback.receive(from, envelope.life, part);
      } else if (!rollback.receive(from, envelope.life, part)) {
        // The check needs a disk that works. Standings give no authority, and must end an overlap without one.
        if (part.kind === 'membership' || part.kind === 'standings') this.receivePart(from, link, part);
        else rollback.hold(from, () => this.receivePart(from, link, part));
      }
    }
  }

  /**
   * Answers the heartbeat of a fenced incarnation, as of a guest that was paused together with its watchdog. The log
   * would tell it only through a leader, and only after its disk had stored every entry that it has missed.
   */
  #tellIfFenced(from: string, link: number, { incarnation, parts }: Envelope): void {
    const { members, featureLevel } = this.#context.replica.state;
    const record = members.get(from);
    if (record?.status !== 'fenced' || record.incarnation !== incarnation) return;
    if (featureLevel < FENCED_NOTICE_LEVEL || record.peerId !== this.#to.members.peerIdOf(from)) return;
    if (parts.some(({ kind }) => kind === 'membership'))
      this.#context.outbox.send(from, { kind: 'fenced', incarnation }, link);
  }

  /** Discards the incarnation state of a name that now belongs to a new node. */
  forget(name: string): void {
    this.#to.rollback.forget(name);
  }

  /** Routes one message, which was validated when its envelope was decoded. */
  receivePart(from: string, link: number, part: PeerMessage): void {
    const { nowMs, dirtyFlags } = this.#context;
    switch (part.kind) {
      case 'membership':
        this.#receiveMembership(from, String(link), part.body as MembershipMessage, part.wallMs);
        return;
      case 'consensus':
        if (!this.#to.ignoresRaft()) this.#receiveConsensus(from, part.body as Message);
        return;
      case 'pledge':
        this.#to.rollback.notePledge(from, part.pledge);
        return;
      case 'leaseAsk':
        this.#to.leases.recordRequest(from, part, this.#context.replica.consensus.term, nowMs);
        if (this.#context.stalledReports.note(this.#context, from, part)) dirtyFlags.dirty = true;
        return;
      case 'standings':
        if (this.#to.failover.peers.receive(from, part)) dirtyFlags.dirty = true;
        return;
      case 'rebootNotice':
        this.#to.member.fences.receiveNotice(part.run);
        return;
      case 'lease':
        this.#to.failover.noteLeaderConfiguration(part.configIndex ?? 0);
        if (this.#to.member.grant(part)) dirtyFlags.leaseExtended();
        return;
      default:
        dirtyFlags.dirty = true;
        if (!this.#receiveAsLeader(from, part)) this.#receiveAsMember(from, part);
    }
  }

  #receiveMembership(
    from: string,
    link: string,
    message: MembershipMessage,
    wallMs: number | undefined,
  ): void {
    const { membership, clock, nowMs } = this.#context;
    if (message.type === 'heartbeat' && wallMs !== undefined)
      clock.observe(from, wallMs, message.echoMs, nowMs);
    if (this.#to.members.isUnmonitored(from)) membership.answer(from, link, message, nowMs);
    else membership.receive(from, link, message, nowMs);
  }

  #receiveConsensus(from: string, message: Message): void {
    const { membership, replica, nowMs } = this.#context;
    if (isSupport(message) && this.#to.members.isUnconfirmedIdentity(from)) return;
    this.#to.rollback.noteConsensus(from, message);
    replica.consensus.receive(from, message, nowMs);
    this.#to.leaderRole.extendLease();
    // Send this node's own heartbeat together with its reply to the leader.
    if (message.type === 'heartbeat' && replica.consensus.leader === from)
      membership.coalesceHeartbeat(nowMs);
  }

  #receiveAsLeader(from: string, part: PeerMessage): boolean {
    const { leadership } = this.#to.leaderRole;
    switch (part.kind) {
      case 'hello':
        leadership?.hello(from, part);
        return true;
      case 'report':
        leadership?.report(from, part);
        this.#to.statusPublisher.markChanged();
        return true;
      case 'received':
        if (leadership?.term === part.term)
          leadership.current.find(part.transition)?.received(from, part.actions);
        return true;
      case 'fenceAnswer':
        this.#to.fenceService.runs.answered(part);
        return true;
      case 'leave':
        leadership?.leave(from, part);
        return true;
      case 'request': {
        const { id, request } = part;
        const { outbox, replica } = this.#context;
        const respond = (response: ApiResponse) =>
          outbox.send(from, { kind: 'response', id, response, appliedIndex: replica.appliedIndex });
        if (leadership) this.#to.api.handle(leadership, request, respond);
        else respond(refusal('NO_LEADER'));
        return true;
      }
      default:
        return false;
    }
  }

  #receiveAsMember(from: string, part: PeerMessage): void {
    switch (part.kind) {
      case 'command':
        this.#to.member.command(from, part);
        return;
      case 'barrier':
        this.#to.member.barrier(part);
        return;
      case 'records':
        this.#to.member.records(part);
        return;
      case 'reportReceived':
        // Ignore a late acknowledgement for an earlier incarnation, whose reports had the same sequence numbers.
        if (part.incarnation === this.#context.incarnation)
          this.#to.member.acknowledged(part.term, part.sequence);
        return;
      case 'fence':
        this.#to.member.fences.accept(from, part);
        return;
      case 'response':
        this.#to.statusPublisher.noteLeaderIndex(part.appliedIndex ?? 0);
        this.#to.requests.responded(part.id, part.response);
        return;
      case 'statusAsk':
      case 'wholeStatus':
        this.#to.statusPublisher.receive(from, part);
        return;
      case 'rosterAsk':
        this.#to.members.handleRosterRequest(from, part);
        return;
      case 'roster':
        this.#to.members.handleRoster(part);
        return;
      case 'fenced':
        if (part.incarnation === this.#context.incarnation) this.#to.shutdown.toldOfFencing();
        return;
      case 'released':
        if (part.incarnation === this.#context.incarnation) this.#to.shutdown.released(part.unconfirmed);
        return;
      default:
        return;
    }
  }
}
