import type { StatusReport, TicketReport } from '@holdfast/protocol';
import type { MetricFamily } from './metric-family.ts';

/** Returns the metrics of this site's tickets. A node without quorum does not know their state and exports none. */
export function ticketMetrics({ tickets = [], resources, quorate }: StatusReport): MetricFamily[] {
  const family = (name: string, help: string, value: (ticket: TicketReport) => number | undefined) => ({
    name: `holdfast_ticket_${name}`,
    type: 'gauge' as const,
    help,
    samples: (quorate ? tickets : []).flatMap((ticket) => {
      const found = value(ticket);
      return found === undefined ? [] : [{ labels: { ticket: ticket.id }, value: found }];
    }),
  });
  const waiting = Map.groupBy(resources, (each) => each.awaitsTicket ?? each.promotionAwaitsTicket);
  return [
    family('granted', 'Whether the ticket is granted to this site', ({ granted }) => Number(granted)),
    family('standby', 'Whether the ticket is in standby at this site', ({ standby }) => Number(standby)),
    family(
      'expiry_timestamp_seconds',
      'Time at which the grant expires, in seconds since the epoch',
      ({ expiresAtMs }) => (expiresAtMs === undefined ? undefined : expiresAtMs / 1000),
    ),
    family(
      'waiting_resources',
      'Number of resources that are stopped or unpromoted, as intended, for lack of the ticket',
      ({ id }) => waiting.get(id)?.length ?? 0,
    ),
  ];
}
