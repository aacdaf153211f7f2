import { isInRole, possiblyActiveOn } from '@holdfast/cluster-state';
import { isBoothTicket, isTrue, ownershipSubject, ticketExpiryMs, ticketLapse } from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/planning';
import type { TicketNeed } from '@holdfast/policy-engine';
import type { ResourceReport, TicketReport } from '@holdfast/protocol';
import type { InstancesByResource } from '../resource-state-cache.ts';
import type { StatusView } from '../status-view.ts';

type Replica = StatusView['replica'];
type Awaited = PolicyAnswer['awaitedTickets'];

/** Returns the tickets of the site, including those that only a constraint names. */
export function ticketReports(
  replica: Replica,
  found: InstancesByResource,
  awaited: Awaited,
): TicketReport[] {
  const { state } = replica;
  const tickets = new Map(state.siteTickets.list.map((each) => [each.id, each]));
  for (const each of state.configuration.configuration.constraints)
    if (each.kind === 'ticket' && !tickets.has(each.ticket)) tickets.set(each.ticket, { id: each.ticket });
  if (tickets.size === 0) return [];
  const users = ticketUsers(replica, found, awaited);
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
      ...(isBoothTicket(ticket) ? { managedBy: 'booth' } : {}),
      usedBy: [...(users.get(ticket.id) ?? [])],
    };
  });
}

/** Returns the primitives that use each ticket, including owned ones that may be starting or on a lost node. */
function ticketUsers(
  { state, facts }: Replica,
  found: InstancesByResource,
  awaited: Awaited,
): Map<string, Set<string>> {
  const users = new Map<string, Set<string>>();
  const add = (ticket: string, resource: string) =>
    users.set(ticket, (users.get(ticket) ?? new Set()).add(resource));
  const needsOf = (resource: string): TicketNeed[] => {
    const own = found.get(resource)?.[0]?.tickets ?? [];
    const inherited = awaitedBy(awaited, resource);
    return inherited ? [...own, inherited] : [...own];
  };
  for (const [resource, instances] of found)
    for (const need of needsOf(resource))
      if (instances.some((instance) => isInRole(instance, need))) add(need.id, resource);
  for (const { name } of state.members.values())
    for (const ownershipName of possiblyActiveOn(state, facts, name)) {
      const { resource, promotedRole } = ownershipSubject(ownershipName);
      // The constraints of a deleted resource are gone, so it may need any ticket.
      if (facts.definitionOf(resource) === undefined)
        for (const { id } of state.siteTickets.list) add(id, resource);
      for (const { id, promotedOnly } of needsOf(resource))
        if (promotedRole || !promotedOnly) add(id, resource);
    }
  return users;
}

function awaitedBy(awaited: Awaited, resource: string): TicketNeed | undefined {
  return awaited && Object.hasOwn(awaited, resource) ? awaited[resource] : undefined;
}

/** Returns true if the resources of a ticket may run. */
export function isUsable({ granted, standby }: TicketReport): boolean {
  return granted && !standby;
}

/**
 * Marks a resource that is stopped or unpromoted because the site deliberately lacks its ticket. A resource whose
 * ticket lapsed is not marked, so it counts as an outage until the ticket is granted or revoked. Neither is one that
 * may still be active in the role that requires the ticket.
 */
export function withAwaitedTicket(
  report: ResourceReport,
  tickets: readonly TicketReport[],
  awaited: Awaited,
): ResourceReport {
  const need = awaitedBy(awaited, report.id);
  const ticket = need && tickets.find(({ id }) => id === need.id);
  if (!ticket || ticket.lapsed !== undefined || isUsable(ticket)) return report;
  const { lacksPromoted: _, ...unpromoted } = report;
  if (need.promotedOnly)
    return ticket.usedBy.includes(report.id)
      ? unpromoted
      : { ...unpromoted, promotionAwaitsTicket: ticket.id };
  const isStopped = report.nodes.length === 0 && !report.blocked && !report.failed && !report.mayRunOn;
  return isStopped ? { ...report, awaitsTicket: ticket.id } : report;
}
