import { BOOTH_AGENT, type TicketLapse } from '@holdfast/model';
import {
  type ResourceReport,
  type StatusWarning,
  statusWarning,
  type TicketReport,
} from '@holdfast/protocol';
import { isUsable } from './ticket-reports.ts';

const CAUSES: Readonly<Record<TicketLapse, string>> = {
  outage: 'was revoked because this site was out of service',
  expiry: 'has expired',
};

/** Returns the warnings about this site's tickets. */
export function ticketWarnings(
  tickets: readonly TicketReport[],
  resources: readonly ResourceReport[],
): StatusWarning[] {
  return [
    ...tickets.flatMap(lapseWarning),
    ...tickets.flatMap((ticket) => unreleasedWarning(ticket, resources)),
    ...silentBoothWarning(tickets, resources),
  ];
}

/** Returns false for a missing promotion score of a resource that is not meant to be promoted at this site. */
export function isRelevantHere(warning: StatusWarning, resources: readonly ResourceReport[]): boolean {
  if (warning.code !== 'NO_PROMOTION_SCORE') return true;
  return !resources.some(
    (each) => each.promotionAwaitsTicket !== undefined && warning.resources.includes(each.id),
  );
}

function lapseWarning({ id, lapsed, managedBy, usedBy }: TicketReport): StatusWarning[] {
  if (lapsed === undefined) return [];
  const next =
    managedBy === 'booth'
      ? {
          advice:
            'booth has not granted or revoked it since. Check that booth is running, and run "booth list".',
        }
      : {
          advice: `If another site has it, confirm that with "holdfast ticket revoke ${id} --force".`,
          remedy: { precondition: 'If no other site has it', arguments: ['ticket', 'grant', id, '--force'] },
        };
  return [statusWarning('TICKET_LAPSED', `Ticket ${id} ${CAUSES[lapsed]}.`, { resources: usedBy, ...next })];
}

/** Warns of resources that the cluster may not stop, although the site has given up their ticket. */
function unreleasedWarning(ticket: TicketReport, resources: readonly ResourceReport[]): StatusWarning[] {
  if (isUsable(ticket) || ticket.usedBy.length === 0) return [];
  const users = new Set(ticket.usedBy);
  const left = resources
    .filter(({ id, managed, removed }) => users.has(id) && !managed && !removed)
    .map(({ id }) => id);
  const [first] = left;
  if (first === undefined) return [];
  const subject = left.length === 1 ? `${first} is` : `${first} and ${left.length - 1} more are`;
  const text =
    `Ticket ${ticket.id} is ${ticket.granted ? 'in standby' : 'not granted to this site'}, but ${subject} ` +
    'still active, and unmanaged or in maintenance mode. No other site may use the ticket meanwhile.';
  return [statusWarning('TICKET_NOT_RELEASED', text, { resources: left })];
}

/**
 * Warns of a booth daemon whose calls of `crm_ticket` do not arrive, as when Pacemaker has started it. booth ignores
 * such failures, so this site would seem to be on standby while booth gives it the ticket.
 */
function silentBoothWarning(
  tickets: readonly TicketReport[],
  resources: readonly ResourceReport[],
): StatusWarning[] {
  if (tickets.length === 0 || tickets.some(({ managedBy }) => managedBy === 'booth')) return [];
  const booth = resources.find(({ agent, role }) => agent === BOOTH_AGENT && role === 'Started');
  if (!booth) return [];
  const text = `${booth.id} is running, but booth has not reported any ticket to this cluster yet.`;
  const remedy = {
    precondition: 'If that lasts for more than a minute',
    arguments: ['resource', 'restart', booth.id],
  };
  return [statusWarning('BOOTH_SILENT', text, { resources: [booth.id], remedy })];
}
