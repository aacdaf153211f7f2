import type { NodeRecord } from '@holdfast/cluster-state';
import {
  isGrantOverdue,
  isTrue,
  LAPSE_ATTRIBUTE,
  type TicketLapse,
  type TicketState,
  ticketExpiryMs,
} from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { Hello, MemberReport } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { Uses } from '../node-context.ts';
import { WAITS } from '../waits.ts';
import { ticketTimeMs } from './lost-tickets.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'waits'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'autonomy'
  | 'clock'
  | 'nowMs'
  | 'wallMs'
>;

export interface RevokerParts {
  /** True if a node that has reported to this leader runs a resource in a role that requires the ticket. */
  readonly isInUse: (ticket: string) => boolean;
  readonly replan: (reason: string) => void;
}

/** The wall clock can be stepped, so an expiry is checked at least this often. Milliseconds. */
const POLL_MS = 5000;
/** How long a new leader waits for the report of a node that sends heartbeats, in detection timeouts. */
const REACHABLE_DETECTIONS = 3;

const REASONS: Readonly<Record<TicketLapse, string>> = {
  outage: 'the site was out of service',
  expiry: 'the grant expired',
};

/**
 * Revokes the tickets that another site may hold by now: grants that have expired, and grants from before an outage of
 * the site.
 *
 * A new leader keeps the grants if one node vouches for them. That node must not be a witness, must still run in the
 * incarnation that the log has admitted, and must not have been without a quorum for long. If no node vouches, the
 * leader keeps only the tickets that an admitted incarnation still uses. It admits no node before this is settled, so
 * an incarnation that began after an outage never vouches for a grant from before the outage, however often the leader
 * changes.
 */
export class TicketRevoker {
  readonly #context: Context;
  readonly #parts: RevokerParts;
  readonly #electedMs: number;
  /** Nodes that have reported or asked for admission in this term. */
  readonly #responded = new Set<string>();
  /** Incarnations that reported without a recent outage, by node. */
  readonly #inService = new Map<string, number>();
  #waiting: ((isSettled: boolean) => void)[] = [];
  #isSettled = false;
  #isRevoking = false;

  constructor(context: Context, parts: RevokerParts) {
    this.#context = context;
    this.#parts = parts;
    this.#electedMs = context.nowMs;
  }

  /** Whether the leader must neither admit nodes nor start resources, because a grant may be invalid. */
  get blocksLeader(): boolean {
    return !this.#isSettled || this.#isRevoking;
  }

  received(from: string, message: Hello | MemberReport): void {
    if (this.#isSettled) return;
    const record = this.#context.replica.state.members.get(from);
    if (message.kind === 'report' && !message.afterOutage) this.#inService.set(from, message.incarnation);
    // A `hello` from an admitted incarnation is no response: it only announces a watchdog, and the report is still to
    // come.
    if (message.kind === 'report' || message.incarnation !== record?.incarnation) this.#responded.add(from);
  }

  /** Calls back once the grants of earlier terms are checked, or with false when the term ends before that. */
  whenSettled(callback: (isSettled: boolean) => void): void {
    if (this.#isSettled) callback(true);
    else this.#waiting.push(callback);
  }

  end(): void {
    this.#release(false);
  }

  advance(): void {
    if (this.#isRevoking) return;
    const granted = this.#granted();
    const timeMs = ticketTimeMs(this.#context);
    const expired = granted.filter((each) => isGrantOverdue(each, timeMs));
    if (expired.length > 0) this.#revoke(expired, 'expiry');
    else if (!this.#isSettled) this.#settle(granted);
    const { timers, timing } = this.#context;
    const leftMs = Math.min(...granted.map((each) => ticketExpiryMs(each) ?? NEVER)) - timeMs;
    if (this.#isRevoking) return;
    if (!this.#isSettled) timers.after('ticket expiry', timing.heartbeatMs);
    else if (leftMs < NEVER) timers.after('ticket expiry', Math.max(1, Math.min(POLL_MS, leftMs)));
  }

  #granted(): TicketState[] {
    return this.#context.replica.state.siteTickets.list.filter(({ granted }) => isTrue(granted));
  }

  #settle(granted: readonly TicketState[]): void {
    const nodes = [...this.#context.replica.state.members.values()].filter(
      ({ status, witness }) => status === 'admitted' && !witness,
    );
    const isVouchedFor = nodes.some(({ name, incarnation }) => this.#inService.get(name) === incarnation);
    if (granted.length > 0 && !isVouchedFor) {
      if (nodes.some((each) => this.#isAwaited(each))) return;
      const unused = granted.filter(({ id }) => !this.#parts.isInUse(id));
      if (unused.length > 0) {
        this.#revoke(unused, 'outage');
        return;
      }
    }
    this.#isSettled = true;
    this.#release(true);
  }

  #isAwaited({ name }: NodeRecord): boolean {
    const { timing, membership, waits } = this.#context;
    const detections = membership.stateOf(name) === 'alive' ? REACHABLE_DETECTIONS : 1;
    return (
      !this.#responded.has(name) &&
      waits.lasts(WAITS.tickets, name, this.#electedMs + detections * timing.detectionMs)
    );
  }

  #revoke(tickets: readonly TicketState[], lapse: TicketLapse): void {
    const { replica, outbox, options, wallMs: atMs } = this.#context;
    const by = { user: 'the cluster', host: options.name, command: REASONS[lapse] };
    const change = { granted: 'false', [LAPSE_ATTRIBUTE]: lapse };
    const commands = tickets.map(
      ({ id }): ReplicatedCommand => ({ kind: 'siteTicket', id, change, by, atMs }),
    );
    this.#isRevoking = true;
    replica.propose(commands, (outcomes) => {
      this.#isRevoking = false;
      if (outcomes === null) return;
      for (const { id } of tickets) {
        const message = `ticket ${id} is revoked: ${REASONS[lapse]}`;
        outbox.log('warn', 'ticket-lapsed', message, { ticket: id, lapse });
        this.#parts.replan(message);
      }
    });
  }

  #release(isSettled: boolean): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const callback of waiting) callback(isSettled);
  }
}
