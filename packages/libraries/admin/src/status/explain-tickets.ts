import type { StatusReport } from '@holdfast/client';
import { reportsOf } from './resource-state.ts';

/** Names each ticket for which a resource waits, also through another resource, and says how to obtain it. */
export function explainTickets(status: StatusReport, id: string): string[] {
  const effects = new Map<string, string>();
  for (const { awaitsTicket, promotionAwaitsTicket } of reportsOf(status, id)) {
    if (awaitsTicket !== undefined) effects.set(awaitsTicket, 'stopped');
    else if (promotionAwaitsTicket !== undefined) effects.set(promotionAwaitsTicket, 'not promoted');
  }
  return [...effects].flatMap(([name, effect]) => {
    const ticket = status.tickets?.find((each) => each.id === name);
    if (!ticket) return [`  ${effect} as intended: it waits for a ticket`];
    const grant =
      ticket.managedBy === 'booth' ? `booth grant ${name}` : `holdfast ticket grant ${name} --force`;
    return [
      `  ${effect} as intended: it waits for ticket ${name}, which is ` +
        (ticket.granted ? 'in standby' : 'not granted to this site'),
      ...(ticket.granted ? [] : [`    only if no other site has the ticket: ${grant}`]),
      ...(ticket.standby ? [`    to end the standby: holdfast ticket activate ${name}`] : []),
    ];
  });
}
