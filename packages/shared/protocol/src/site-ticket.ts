import type { TicketChange, TicketLapse } from '@holdfast/model';
import type { Author } from './author.ts';

/** Asks the leader to change a ticket (`rsc_ticket`), or to delete it with null. */
export interface SiteTicketChange {
  readonly kind: 'siteTicket';
  readonly id: string;
  readonly change: TicketChange | null;
  /** A description of the request, for the audit record. */
  readonly origin: string;
  readonly by?: Author;
}

/** State of a ticket in the cluster status. */
export interface TicketReport {
  readonly id: string;
  readonly granted: boolean;
  readonly standby: boolean;
  /** Time at which the grant expires, in epoch milliseconds. Absent: it does not expire. */
  readonly expiresAtMs?: number;
  /** Why the cluster revoked the ticket by itself. Absent: it did not. */
  readonly lapsed?: TicketLapse;
  /** Set if booth grants and revokes the ticket. */
  readonly managedBy?: 'booth';
  /**
   * Primitives that are active, or not proven stopped, in a role that requires the ticket. While the ticket is revoked
   * or in standby, this includes those that must stop because they depend on such a primitive.
   */
  readonly usedBy: readonly string[];
}
