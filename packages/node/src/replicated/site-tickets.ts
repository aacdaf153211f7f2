import { changeTicket, type TicketState } from '@holdfast/model';
import type { ReplicatedCommand } from './command.ts';

/**
 * This site's tickets, which permit running the resources that `rsc_ticket` binds to them. They are not part of the
 * configuration, so that restoring an older configuration grants nothing.
 */
export class SiteTickets {
  #tickets: readonly TicketState[] = [];

  get list(): readonly TicketState[] {
    return this.#tickets;
  }

  /** Applies a ticket change and returns whether anything changed. */
  change({ id, change, atMs }: Extract<ReplicatedCommand, { kind: 'siteTicket' }>): boolean {
    const before = this.#tickets.find((each) => each.id === id);
    if (change === null) {
      this.#tickets = this.#tickets.filter((each) => each !== before);
      return before !== undefined;
    }
    const after = changeTicket(before ?? { id }, change, Math.floor(atMs / 1000));
    this.#tickets = before
      ? this.#tickets.map((each) => (each === before ? after : each))
      : [...this.#tickets, after];
    return true;
  }

  /** Restores the tickets from a snapshot. Older snapshots have none. */
  restore(tickets: readonly TicketState[] = []): void {
    this.#tickets = tickets;
  }

  /** Returns the snapshot field. It is omitted while empty, so that older versions can read the snapshot. */
  toSnapshot(): { readonly siteTickets?: readonly TicketState[] } {
    return this.#tickets.length > 0 ? { siteTickets: this.#tickets } : {};
  }
}
