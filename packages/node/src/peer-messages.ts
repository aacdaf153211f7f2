import type { Message } from '@holdfast/consensus';
import type { Message as MembershipMessage } from '@holdfast/membership';
import type { ApiResponse, Envelope, PeerMessage } from '@holdfast/protocol';
import type { LeaderApi } from './api/leader-api.ts';
import { refusal } from './api/refusal.ts';
import type { RequestDesk } from './api/request-desk.ts';
import type { LeaseDesk } from './authority/lease-desk.ts';
import type { Departure } from './departure.ts';
import type { LeaderSeat } from './leader/leader-seat.ts';
import type { LifeCheck } from './lives/life-check.ts';
import type { LocalMember } from './member/local-member.ts';
import type { MemberList } from './member-list.ts';
import type { NodeContext } from './node-context.ts';
import type { StatusBoard } from './status/status-board.ts';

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
  readonly member: LocalMember;
  readonly leases: LeaseDesk;
  readonly requests: RequestDesk;
  readonly api: LeaderApi;
  readonly statusBoard: StatusBoard;
  readonly lives: LifeCheck;
  readonly members: MemberList;
  readonly seat: LeaderSeat;
  readonly departure: Departure;
}

/** Routes the messages from peers, and from this node to itself, to the responsible component. */
export class PeerMessages {
  readonly #context: NodeContext;
  readonly #to: Recipients;

  constructor(context: NodeContext, recipients: Recipients) {
    this.#context = context;
    this.#to = recipients;
  }

  receive(from: string, link: number, envelope: Envelope): void {
    const { lives } = this.#to;
    const usable = lives.hears(from, envelope);
    if (usable === 'all') {
      for (const part of envelope.parts) {
        if (!lives.receive(from, envelope.life, part)) this.receivePart(from, link, part);
      }
      return;
    }
    for (const part of envelope.parts) {
      if (usable === 'none') {
        if (part.kind === 'outdated') lives.receive(from, envelope.life, part);
      } else if (!lives.receive(from, envelope.life, part)) {
        if (part.kind === 'membership') this.receivePart(from, link, part);
        else lives.hold(from, () => this.receivePart(from, link, part));
      }
    }
  }

  /** Discards the incarnation state of a name that now belongs to a new node. */
  forget(name: string): void {
    this.#to.lives.forget(name);
  }

  /** Routes one message, which was validated when its envelope was decoded. */
  receivePart(from: string, link: number, part: PeerMessage): void {
    const { membership, nowMs, attention } = this.#context;
    switch (part.kind) {
      case 'membership':
        membership.receive(from, String(link), part.body as MembershipMessage, nowMs);
        return;
      case 'consensus':
        this.#receiveConsensus(from, part.body as Message);
        return;
      case 'pledge':
        this.#to.lives.notePledge(from, part.pledge);
        return;
      case 'leaseAsk':
        this.#to.leases.note(from, part, nowMs);
        return;
      case 'lease':
        if (this.#to.member.grant(part)) attention.leaseExtended();
        return;
      default:
        attention.wanted = true;
        if (!this.#receiveAsLeader(from, part)) this.#receiveAsMember(from, part);
    }
  }

  #receiveConsensus(from: string, message: Message): void {
    const { membership, replica, nowMs } = this.#context;
    if (isSupport(message) && this.#to.members.isHearsay(from)) return;
    this.#to.lives.noteConsensus(from, message);
    replica.consensus.receive(from, message, nowMs);
    this.#to.seat.extendLease();
    // Send this node's own heartbeat together with its reply to the leader.
    if (message.type === 'heartbeat' && replica.consensus.leader === from) membership.beatAlong(nowMs);
  }

  #receiveAsLeader(from: string, part: PeerMessage): boolean {
    const { leadership } = this.#to.seat;
    switch (part.kind) {
      case 'hello':
        leadership?.hello(from, part);
        return true;
      case 'report':
        leadership?.report(from, part);
        this.#to.statusBoard.news();
        return true;
      case 'received':
        if (leadership?.term === part.term)
          leadership.current.find(part.transition)?.received(from, part.actions);
        return true;
      case 'fenceAnswer':
        leadership?.fenceAnswer(part);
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
        this.#to.member.fence(from, part);
        return;
      case 'response':
        this.#to.statusBoard.answered(part.appliedIndex ?? 0);
        this.#to.requests.responded(part.id, part.response);
        return;
      case 'rosterAsk':
        this.#to.members.asked(from, part);
        return;
      case 'roster':
        this.#to.members.answered(part);
        return;
      case 'released':
        if (part.incarnation === this.#context.incarnation) this.#to.departure.released();
        return;
      default:
        return;
    }
  }
}
