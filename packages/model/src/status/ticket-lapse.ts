import { isTrue } from '../values/boolean.ts';
import type { TicketState } from './cluster-status.ts';

/** Why the cluster revoked a ticket by itself: the site was out of service, or the time in `expires` passed. */
export type TicketLapse = 'outage' | 'expiry';

/** Attribute in which the cluster records the lapse. The next explicit grant or revocation removes it. */
export const LAPSE_ATTRIBUTE = 'lapsed';

/** Why the cluster revoked the ticket; undefined if it is granted, or if an operator or a ticket manager revoked it. */
export function ticketLapse({ granted, extra }: TicketState): TicketLapse | undefined {
  const lapse = extra?.[LAPSE_ATTRIBUTE];
  return !isTrue(granted) && (lapse === 'outage' || lapse === 'expiry') ? lapse : undefined;
}

/** The latest time that a `Date` can represent, in epoch seconds. A later expiry counts as none. */
const MAX_SECONDS = 8.64e12;

/** The time in `expires` as epoch milliseconds. booth writes epoch seconds, and 0 for a ticket without an expiry. */
export function ticketExpiryMs({ extra }: TicketState): number | undefined {
  const seconds = Number(extra?.expires);
  return Number.isFinite(seconds) && seconds > 0 && seconds <= MAX_SECONDS ? seconds * 1000 : undefined;
}
