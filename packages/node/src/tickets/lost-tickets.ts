import { type Configuration, holdingSubject, isGrantOverdue, isTrue } from '@holdfast/model';
import { readCluster, type TicketNeed } from '@holdfast/policy-engine';
import type { ResourceSlots } from '../member/resource-slots.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';

/**
 * Returns a ticket that a constraint names and whose grant has expired without being revoked. Only a leader can revoke
 * or renew a grant, so a node without quorum must assume that another site takes over.
 */
export function overdueTicket(
  { siteTickets, configuration }: Pick<ReplicatedState, 'siteTickets' | 'configuration'>,
  wallMs: number,
): string | undefined {
  const isNeeded = (id: string) =>
    configuration.configuration.constraints.some((each) => each.kind === 'ticket' && each.ticket === id);
  return siteTickets.list.find((each) => isGrantOverdue(each, wallMs) && isNeeded(each.id))?.id;
}

/**
 * Returns true if an instance on this node needs a ticket that the site has given up. The leader then had no time to
 * apply the loss policy before the node lost its quorum.
 */
export function usesWithdrawnTicket(
  { siteTickets, configuration }: Pick<ReplicatedState, 'siteTickets' | 'configuration'>,
  slots: Pick<ResourceSlots, 'possiblyActive' | 'mayBePromoted'>,
  mayStop: (instance: string) => boolean,
): boolean {
  const isWithdrawn = (ticket: string) =>
    !siteTickets.list.some(
      ({ id, granted, standby }) => id === ticket && isTrue(granted) && !isTrue(standby),
    );
  if (
    !configuration.configuration.constraints.some(
      (each) => each.kind === 'ticket' && isWithdrawn(each.ticket),
    )
  )
    return false;
  const needs = ticketNeeds(configuration.configuration);
  const usesOne = (instance: string) =>
    (needs.get(holdingSubject(instance).resource) ?? []).some(
      ({ id, promotedOnly }) => isWithdrawn(id) && (!promotedOnly || slots.mayBePromoted(instance)),
    );
  return slots.possiblyActive().some((instance) => usesOne(instance) && mayStop(instance));
}

const NEEDS = new WeakMap<Configuration, ReadonlyMap<string, readonly TicketNeed[]>>();

/** Returns the tickets without which each primitive must not keep running, as the policy engine reads them. */
function ticketNeeds(configuration: Configuration): ReadonlyMap<string, readonly TicketNeed[]> {
  const known = NEEDS.get(configuration);
  if (known) return known;
  const constraints = configuration.constraints.filter(
    (each) => each.kind === 'ticket' && each.lossPolicy !== 'freeze',
  );
  const input = {
    header: {},
    configuration: { ...configuration, constraints },
    status: { nodes: [], tickets: [] },
  };
  const { instances } = readCluster(input, { definitions: configuration });
  const needs = new Map(instances.map(({ resource, tickets = [] }) => [resource, tickets]));
  NEEDS.set(configuration, needs);
  return needs;
}
