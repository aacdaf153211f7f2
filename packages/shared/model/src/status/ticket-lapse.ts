import { isTrue } from '../values/boolean.ts';
import type { TicketState } from './cluster-status.ts';

/** Why the cluster revoked a ticket automatically: the site was out of service, or `expires` has passed. */
export type TicketLapse = 'outage' | 'expiry';

/** Ticket attribute that records an automatic revocation. The next explicit grant or revocation removes it. */
export const LAPSE_ATTRIBUTE = 'lapsed';

/** Returns why the cluster revoked a ticket. Undefined if it is granted, or was revoked by an operator or manager. */
export function ticketLapse({ granted, extra }: TicketState): TicketLapse | undefined {
  const lapse = extra?.[LAPSE_ATTRIBUTE];
  return !isTrue(granted) && (lapse === 'outage' || lapse === 'expiry') ? lapse : undefined;
}

/** The latest time that a `Date` can represent, in epoch seconds. A later expiry is treated as no expiry. */
const MAX_SECONDS = 8.64e12;

/** Returns `expires` in epoch milliseconds. booth writes epoch seconds, and 0 for a ticket without an expiry. */
export function ticketExpiryMs({ extra }: TicketState): number | undefined {
  const seconds = Number(extra?.expires);
  return Number.isFinite(seconds) && seconds > 0 && seconds <= MAX_SECONDS ? seconds * 1000 : undefined;
}

/** Returns true if the ticket is recorded as granted although its expiry time has passed. */
export function isGrantOverdue(ticket: TicketState, wallMs: number): boolean {
  return isTrue(ticket.granted) && (ticketExpiryMs(ticket) ?? Number.POSITIVE_INFINITY) <= wallMs;
}

/** The agent that runs the booth daemon of a site. */
export const BOOTH_AGENT = 'ocf:pacemaker:booth-site';

/** Returns true if booth manages the ticket. It writes these attributes at every site, whichever one has the ticket. */
export function isBoothTicket({ extra }: TicketState): boolean {
  return extra?.owner !== undefined && extra.term !== undefined;
}
