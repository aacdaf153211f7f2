import type { InstanceState, TicketNeed } from '@holdfast/policy-engine';

/** True if the instance is active in a role that requires the ticket. */
export function usesTicket(instance: InstanceState, ticket: string): boolean {
  return (instance.tickets ?? []).some((need) => need.id === ticket && isInRole(instance, need));
}

/** True if the instance is active in the role for which it needs a ticket. */
export function isInRole({ node, role, pending }: InstanceState, { promotedOnly }: TicketNeed): boolean {
  return node !== null && (!promotedOnly || role === 'Promoted' || pending === 'promote');
}
