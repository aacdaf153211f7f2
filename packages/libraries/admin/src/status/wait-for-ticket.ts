import type { ControlClient, StatusReport } from '@holdfast/client';
import { isUnheard, listed } from '@holdfast/health';
import { explainState, reportsOf } from './resource-state.ts';
import { waitForStatus } from './wait-for-status.ts';
import { obstacleTo } from './wait-obstacle.ts';

/** Returns the primitives that use the ticket according to the status. */
function ticketUsers({ tickets = [] }: StatusReport, ticket: string): readonly string[] {
  return tickets.find(({ id }) => id === ticket)?.usedBy ?? [];
}

/** Compares the status before and after a ticket was released, and returns the primitives that have given way. */
export function releasedResources(
  before: StatusReport,
  after: StatusReport,
  ticket: string,
): { readonly stopped: string[]; readonly demoted: string[] } {
  const users = new Set(ticketUsers(before, ticket));
  const earlier = new Map(before.resources.map((each) => [each.id, each]));
  const affected = after.resources.filter(({ id, awaitsTicket, promotionAwaitsTicket }) => {
    const was = earlier.get(id);
    if (users.has(id) || was === undefined) return users.has(id);
    return awaitsTicket === ticket
      ? was.nodes.length > 0
      : promotionAwaitsTicket === ticket && was.role === 'Promoted';
  });
  return {
    stopped: affected.filter(({ nodes }) => nodes.length === 0).map(({ id }) => id),
    demoted: affected.filter(({ nodes }) => nodes.length > 0).map(({ id }) => id),
  };
}

/** Returns true if the site has given up the ticket, and no resource may be active in a role that requires it. */
export function isTicketReleased(status: StatusReport, ticket: string): boolean {
  const report = status.tickets?.find(({ id }) => id === ticket);
  const isWithdrawn = report !== undefined && (!report.granted || report.standby);
  // A pending node has not been probed and may run anything, so the ticket does not count as released yet.
  const isKnown =
    status.quorate && !isUnheard(status) && status.nodes.every(({ state }) => state !== 'pending');
  return isKnown && isWithdrawn && report.usedBy.length === 0;
}

/**
 * Waits until `isTicketReleased`.
 * @throws HoldfastError WAIT_FAILED or TIMEOUT, with the resources that remain
 */
export function waitForTicketRelease(
  client: ControlClient,
  ticket: string,
  timeoutMs: number,
): Promise<StatusReport> {
  const problem = (status: StatusReport | undefined) =>
    `${whyNotReleased(status, ticket)}; do not grant the ticket to another site yet`;
  return waitForStatus(client, (status) => isTicketReleased(status, ticket), {
    timeoutMs,
    operation: `stopping the resources of ticket ${ticket}`,
    problem,
    obstacle: (status) => {
      const found = obstacleTo(
        status,
        ticketUsers(status, ticket).flatMap((id) => reportsOf(status, id)),
      );
      return found && { ...found, problem: problem(status) };
    },
  });
}

function whyNotReleased(status: StatusReport | undefined, ticket: string): string {
  if (status === undefined || !status.quorate || isUnheard(status))
    return 'no current status is available from a leader';
  const users = ticketUsers(status, ticket);
  if (users.length > 0) return users.map((id) => describeUser(status, id)).join('; ');
  const pending = status.nodes.filter(({ state }) => state === 'pending').map(({ name }) => name);
  return pending.length > 0
    ? `the probes on ${listed(pending)} have not finished`
    : 'the ticket was granted again';
}

function describeUser(status: StatusReport, id: string): string {
  if (reportsOf(status, id).length === 0) {
    const absent = status.nodes.filter(({ state }) => state !== 'online').map(({ name }) => name);
    return `${id} was deleted, and is not confirmed stopped on ${absent.join(' or ')}`;
  }
  const isUnmanaged = reportsOf(status, id).some(({ managed }) => !managed);
  const note = isUnmanaged
    ? ' (it is in maintenance mode, unmanaged or frozen, so the cluster does not stop it)'
    : '';
  return `${explainState(status, id)}${note}`;
}
