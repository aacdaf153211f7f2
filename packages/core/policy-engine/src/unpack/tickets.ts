import { isTrue } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Ticket } from '../state/constraints.ts';

/** Prefixes of the score sources for tickets. The ticket id is appended. */
export const TICKET_SOURCES = { missing: '#ticket ', standby: '#ticket-in-standby ' } as const;

export function unpackTickets(state: ClusterState): void {
  for (const status of state.input.status.tickets) {
    const ticket = findTicket(state, status.id);
    ticket.known = true;
    ticket.granted = isTrue(status.granted);
    ticket.standby = isTrue(status.standby);
    ticket.lastGranted = status.lastGranted;
    for (const [name, value] of Object.entries(status.extra ?? {})) ticket.attributes.set(name, value);
  }
}

/** Returns the ticket with this id, creating it as not granted if it is unknown. */
export function findTicket(state: ClusterState, id: string): Ticket {
  let ticket = state.tickets.get(id);
  if (ticket === undefined) {
    ticket = {
      id,
      known: false,
      granted: false,
      standby: false,
      lastGranted: undefined,
      attributes: new Map(),
    };
    state.tickets.set(id, ticket);
  }
  return ticket;
}
