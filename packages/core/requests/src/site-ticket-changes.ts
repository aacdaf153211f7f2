import { refusal } from '@holdfast/cluster-state';
import {
  changeTicket,
  isTrue,
  LAPSE_ATTRIBUTE,
  LIMITS,
  type TicketChange,
  type TicketState,
  ticketExpiryMs,
} from '@holdfast/model';
import type { Authorship, NodeContext } from '@holdfast/node';
import type { ApiResponse, SiteTicketChange } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

/** Maximum number of tickets. A site normally has only a few. */
const MAX_TICKETS = 500;
const MAX_ATTRIBUTES = 50;
/** Maximum length of an attribute's name or value, in characters. */
const MAX_CHARS = 1000;
/** Valid XML attribute names, except `id`, which holds the ticket's name. */
const ATTRIBUTE_NAME = /^(?!id$)[A-Za-z_][\w.-]*$/;

/** Returns the log command for a ticket change, or an error response. */
export function siteTicketCommand(
  { replica }: Pick<NodeContext, 'replica'>,
  { id, change }: SiteTicketChange,
  author: Authorship,
): ReplicatedCommand | ApiResponse {
  const { siteTickets } = replica.state;
  const known = siteTickets.list.find((each) => each.id === id);
  const problem = problemOf(id, change);
  if (problem !== undefined) return refusal('REQUEST_INVALID', { problem });
  if (!known && change && siteTickets.list.length >= MAX_TICKETS)
    return refusal('REQUEST_INVALID', { problem: `the limit of ${MAX_TICKETS} tickets has been reached` });
  if (known && change && Object.keys({ ...known.extra, ...change }).length > MAX_ATTRIBUTES)
    return refusal('REQUEST_INVALID', { problem: `a ticket is limited to ${MAX_ATTRIBUTES} attributes` });
  if (change?.granted === undefined) return { kind: 'siteTicket', id, change, ...author };
  const decision = withoutStaleAttributes(known ?? { id }, change, author.atMs);
  if (isTrue(change.granted ?? undefined) && hasExpired(changeTicket({ id }, change, 0), author.atMs))
    return refusal('REQUEST_INVALID', { problem: `the grant of ${id} would expire in the past` });
  return { kind: 'siteTicket', id, change: decision, ...author };
}

/** Extends a grant or revocation so that it clears a recorded lapse. A grant also clears an expiry that has passed. */
function withoutStaleAttributes(known: TicketState, change: TicketChange, nowMs: number): TicketChange {
  return {
    ...(known.extra?.[LAPSE_ATTRIBUTE] === undefined ? {} : { [LAPSE_ATTRIBUTE]: null }),
    ...(isTrue(change.granted ?? undefined) && hasExpired(known, nowMs) ? { expires: null } : {}),
    ...change,
  };
}

function hasExpired(ticket: TicketState, nowMs: number): boolean {
  return (ticketExpiryMs(ticket) ?? Number.POSITIVE_INFINITY) <= nowMs;
}

/** Validates a ticket change, which may come from a node of another version or from any client of the socket. */
function problemOf(id: unknown, change: unknown): string | undefined {
  if (typeof id !== 'string' || id === '' || id.length > LIMITS.idLength)
    return `a ticket requires a name of 1 to ${LIMITS.idLength} characters`;
  if (change === null) return undefined;
  if (typeof change !== 'object') return 'ticket attributes must be name-value pairs';
  const entries = Object.entries(change as object);
  if (entries.length > MAX_ATTRIBUTES) return `a ticket is limited to ${MAX_ATTRIBUTES} attributes`;
  for (const [name, value] of entries) {
    if (name.length > MAX_CHARS || !ATTRIBUTE_NAME.test(name))
      return `invalid ticket attribute name "${name.slice(0, 80)}"`;
    if (value !== null && (typeof value !== 'string' || value.length > MAX_CHARS))
      return `"${name}" must be a string of at most ${MAX_CHARS} characters`;
    if (name === 'expires' && value !== null && !/^\d+$/.test(value))
      return '"expires" must be a time in seconds since the epoch, or 0 for no expiry';
  }
  return undefined;
}
