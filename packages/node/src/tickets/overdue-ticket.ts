import { isGrantOverdue } from '@holdfast/model';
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
