import { changeTicket, isBoothTicket, isTrue, type TicketState, ticketAttributes } from '@holdfast/model';
import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';
import { DONE, VOID } from './command-outcome.ts';

type TicketCommand = Extract<ReplicatedCommand, { kind: 'siteTicket' }>;

/** The attributes that booth rewrites at both sites each time it renews a ticket. */
const RENEWED: readonly string[] = ['expires', 'term'];

/**
 * This site's tickets, which permit running the resources that `rsc_ticket` binds to them. They are not part of the
 * configuration, so that restoring an older configuration grants nothing.
 */
export class SiteTickets {
  /** Counts the changes that affect placement. It is not replicated: only a difference on one node has a meaning. */
  placementVersion = 0;
  #tickets: readonly TicketState[] = [];

  get list(): readonly TicketState[] {
    return this.#tickets;
  }

  /** Applies a ticket change. Returns `renewal` if booth has only extended the term of the ticket's owner. */
  change(command: TicketCommand): 'none' | 'renewal' | 'change' {
    const { id, change, atMs } = command;
    const before = this.#tickets.find((each) => each.id === id);
    if (change === null) {
      this.#tickets = this.#tickets.filter((each) => each !== before);
      this.placementVersion++;
      return before === undefined ? 'none' : 'change';
    }
    const after = changeTicket(before ?? { id }, change, Math.floor(atMs / 1000));
    this.#tickets = before
      ? this.#tickets.map((each) => (each === before ? after : each))
      : [...this.#tickets, after];
    if (placementKey(before) !== placementKey(after)) this.placementVersion++;
    return before && 'expires' in change && isRenewal(before, after) ? 'renewal' : 'change';
  }

  restore(tickets: readonly TicketState[] = []): void {
    this.#tickets = tickets;
  }

  /** Returns the snapshot field. It is omitted while empty. */
  toSnapshot(): { readonly siteTickets?: readonly TicketState[] } {
    return this.#tickets.length > 0 ? { siteTickets: this.#tickets } : {};
  }
}

/** Applies the command `siteTicket`. Renewals are not audited, because they would soon displace all other records. */
export function applyTicketChange(
  state: { readonly siteTickets: SiteTickets; nodeVersion: number },
  command: TicketCommand,
): CommandOutcome {
  const effect = state.siteTickets.change(command);
  if (effect !== 'none') state.nodeVersion++;
  return effect === 'renewal' ? VOID : DONE;
}

function placementKey(ticket: TicketState | undefined): string {
  return `${isTrue(ticket?.granted)} ${isTrue(ticket?.standby)}`;
}

function isRenewal(before: TicketState, after: TicketState): boolean {
  const [old, now] = [ticketAttributes(before), ticketAttributes(after)];
  const names = Object.keys({ ...old, ...now });
  return isBoothTicket(before) && names.every((name) => RENEWED.includes(name) || old[name] === now[name]);
}
