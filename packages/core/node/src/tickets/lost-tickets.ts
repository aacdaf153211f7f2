import type { ReplicatedState } from '@holdfast/cluster-state';
import {
  type Configuration,
  isGrantOverdue,
  isTrue,
  ownershipSubject,
  promotedOwnership,
} from '@holdfast/model';
import type { ResourceSlots } from '@holdfast/operations';
import { readCluster, type TicketNeed } from '@holdfast/policy-engine';
import type { Uses } from '../node-context.ts';

type Context = Uses<'options' | 'replica' | 'autonomy' | 'clock' | 'nowMs' | 'wallMs'>;

/**
 * Returns the time by which tickets expire. Unless a majority decides, it is the later of the cluster's time and this
 * host's, because a ticket that is held too long lets two sites run its resources.
 */
export function ticketTimeMs({ clock, nowMs, wallMs }: Context): number {
  return clock.isOutvoted ? wallMs : Math.max(wallMs, clock.hostTimeAt(nowMs));
}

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

/** An instance on this node that is active in a role for which the site lacks the ticket. */
export interface TicketUse extends TicketNeed {
  readonly instance: string;
}

/** Returns the managed instances here that need a ticket which the site has given up, most recently started first. */
export function withdrawnTicketUses(
  context: Context,
  slots: Pick<ResourceSlots, 'possiblyActive' | 'mayBePromoted'>,
  { hasLease }: { readonly hasLease: boolean },
): TicketUse[] {
  const { replica, autonomy, options } = context;
  const wallMs = ticketTimeMs(context);
  const { siteTickets, owners } = replica.state;
  const { configuration } = replica.state.configuration;
  // While there is a leader, only its clock decides that a grant has expired.
  const usable = siteTickets.list.filter(
    (each) => isTrue(each.granted) && !isTrue(each.standby) && (hasLease || !isGrantOverdue(each, wallMs)),
  );
  const isWithdrawn = (ticket: string) => !usable.some(({ id }) => id === ticket);
  if (!configuration.constraints.some((each) => each.kind === 'ticket' && isWithdrawn(each.ticket)))
    return [];
  return slots.possiblyActive().flatMap((instance) => {
    const { resource } = ownershipSubject(instance);
    // The grant of the role precedes the withdrawal in the log, so a node that knows of the one knows of the other.
    const mayBePromoted = () =>
      owners.get(promotedOwnership(resource))?.some(({ node }) => node === options.name) &&
      slots.mayBePromoted(instance);
    return (ticketNeeds(configuration).get(resource) ?? [])
      .filter(
        ({ id, promotedOnly }) =>
          isWithdrawn(id) && (!promotedOnly || mayBePromoted()) && autonomy.mayStop(instance),
      )
      .map((need) => ({ ...need, instance }));
  });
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
