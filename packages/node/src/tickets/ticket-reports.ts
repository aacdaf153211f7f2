import { holdingSubject, isTrue, type TicketLapse, ticketExpiryMs, ticketLapse } from '@holdfast/model';
import type { InstanceState } from '@holdfast/policy-engine';
import {
  type ResourceReport,
  type StatusWarning,
  statusWarning,
  type TicketReport,
} from '@holdfast/protocol';
import type { PolicyAnswer } from '../io.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { InstancesByResource } from '../status/resource-state-cache.ts';

type State = Pick<ReplicatedState, 'siteTickets' | 'configuration' | 'holders'>;

/** True if the instance is active in a role that requires the ticket. */
export function usesTicket({ tickets = [], node, role, pending }: InstanceState, ticket: string): boolean {
  const isPromoted = role === 'Promoted' || pending === 'promote';
  return node !== null && tickets.some((each) => each.id === ticket && (isPromoted || !each.promotedOnly));
}

/** Returns the tickets of the site, including those that only a constraint names. */
export function ticketReports(state: State, found: InstancesByResource): TicketReport[] {
  const tickets = new Map(state.siteTickets.list.map((each) => [each.id, each]));
  for (const each of state.configuration.configuration.constraints)
    if (each.kind === 'ticket' && !tickets.has(each.ticket)) tickets.set(each.ticket, { id: each.ticket });
  if (tickets.size === 0) return [];
  const users = ticketUsers(state, found);
  return [...tickets.values()].map((ticket) => {
    const granted = isTrue(ticket.granted);
    const expiresAtMs = granted ? ticketExpiryMs(ticket) : undefined;
    const lapsed = ticketLapse(ticket);
    return {
      id: ticket.id,
      granted,
      standby: isTrue(ticket.standby),
      ...(expiresAtMs === undefined ? {} : { expiresAtMs }),
      ...(lapsed === undefined ? {} : { lapsed }),
      usedBy: [...(users.get(ticket.id) ?? [])],
    };
  });
}

/** Returns the primitives that use each ticket, including owned ones that may be starting or on a lost node. */
function ticketUsers({ holders }: State, found: InstancesByResource): Map<string, Set<string>> {
  const users = new Map<string, Set<string>>();
  const add = (ticket: string, resource: string) =>
    users.set(ticket, (users.get(ticket) ?? new Set()).add(resource));
  for (const [resource, instances] of found)
    for (const instance of instances)
      for (const { id } of instance.tickets ?? []) if (usesTicket(instance, id)) add(id, resource);
  for (const holding of holders.keys()) {
    const { resource, promotedRole } = holdingSubject(holding);
    for (const { id, promotedOnly } of found.get(resource)?.[0]?.tickets ?? [])
      if (promotedRole || !promotedOnly) add(id, resource);
  }
  return users;
}

/**
 * Marks a resource that is stopped or unpromoted because the site deliberately lacks its ticket. A resource whose
 * ticket lapsed is not marked, so it counts as an outage until an operator grants or revokes the ticket.
 */
export function withAwaitedTicket(
  report: ResourceReport,
  tickets: readonly TicketReport[],
  awaited: PolicyAnswer['awaitedTickets'],
): ResourceReport {
  const need = awaited && Object.hasOwn(awaited, report.id) ? awaited[report.id] : undefined;
  const ticket = need && tickets.find(({ id }) => id === need.id);
  if (!ticket || ticket.lapsed !== undefined || (ticket.granted && !ticket.standby)) return report;
  const { lacksPromoted: _, ...unpromoted } = report;
  if (need.promotedOnly) return unpromoted;
  return report.nodes.length === 0 ? { ...report, awaitsTicket: ticket.id } : report;
}

const CAUSES: Readonly<Record<TicketLapse, string>> = {
  outage: 'was revoked because this site was out of service',
  expiry: 'has expired',
};

/** Returns one warning for each ticket that the cluster revoked automatically. */
export function ticketWarnings(tickets: readonly TicketReport[]): StatusWarning[] {
  return tickets.flatMap(({ id, lapsed, usedBy }) =>
    lapsed === undefined
      ? []
      : statusWarning(
          'TICKET_LAPSED',
          `Ticket ${id} ${CAUSES[lapsed]}. If another site has it, confirm that with "holdfast ticket revoke ${id} ` +
            `--force". If no other site has it: holdfast ticket grant ${id} --force`,
          { resources: usedBy },
        ),
  );
}
