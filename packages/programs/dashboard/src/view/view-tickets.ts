import { type StatusReport, ticketStateText } from '@holdfast/client';
import type { ClusterView } from './cluster-view.ts';

/** Returns the tickets for the dashboard. Without quorum their last known state may be wrong. */
export function viewTickets({ tickets = [], quorate }: StatusReport): Pick<ClusterView, 'tickets'> {
  if (tickets.length === 0) return {};
  return {
    tickets: tickets.map((ticket) => ({
      id: ticket.id,
      state: quorate ? ticketStateText(ticket) : 'unknown',
      isLapsed: quorate && ticket.lapsed !== undefined,
    })),
  };
}
