import { instantText, type ResourceReport, type TicketReport } from '@holdfast/protocol';
import { listed } from './listed.ts';

/** Describes the state of a ticket at this site, such as `revoked`. */
export function ticketStateText(
  { granted, standby, expiresAtMs, lapsed, managedBy }: TicketReport,
  timeText = instantText,
): string {
  const expiry = expiresAtMs === undefined ? '' : ` until ${timeText(expiresAtMs)}`;
  const lost = lapsed === 'expiry' ? 'expired' : lapsed === 'outage' ? 'revoked after an outage' : 'revoked';
  return [
    granted ? `granted${expiry}` : lost,
    standby && 'in standby',
    managedBy && `managed by ${managedBy}`,
  ]
    .filter(Boolean)
    .join(', ');
}

/** States which services wait for a ticket. Undefined if none does. */
export function standbySentence(services: readonly ResourceReport[]): string | undefined {
  const enabled = services.filter(({ disabled }) => !disabled);
  const stopped = enabled.filter(({ awaitsTicket }) => awaitsTicket !== undefined);
  const unpromoted = enabled.filter(({ promotionAwaitsTicket }) => promotionAwaitsTicket !== undefined);
  const tickets = new Set(enabled.flatMap((each) => each.awaitsTicket ?? each.promotionAwaitsTicket ?? []));
  if (tickets.size === 0) return undefined;
  const state = (resources: readonly ResourceReport[], text: string): string[] =>
    resources.length === 0
      ? []
      : [`${listed(resources.map(({ id }) => id))} ${resources.length === 1 ? 'is' : 'are'} ${text}`];
  const effects = [...state(stopped, 'stopped'), ...state(unpromoted, 'not promoted')].join(' and ');
  const subject = `${tickets.size === 1 ? 'ticket' : 'tickets'} ${listed([...tickets])}`;
  return `This site is on standby for ${subject}: ${effects} here.`;
}
