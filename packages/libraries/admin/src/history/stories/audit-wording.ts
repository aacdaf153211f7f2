import { type AuditAction, type AuditRecord, decodeAuditAction } from '@holdfast/protocol';

/** The differences of a ticket, without its name, and how each is shown. The first match applies. */
const TICKET_CHANGES: readonly (readonly [string, string])[] = [
  [' granted=true', 'granted'],
  [' granted=false', 'revoked'],
  [' standby=true', 'put in standby'],
  [' standby=false', 'activated'],
  [' (forgotten)', 'deleted'],
];

/** Describes an audit record in one line: who has done what, and why. */
export function auditText(record: Omit<AuditRecord, 'atMs'>): string {
  const { who, host, reason, difference = [] } = record;
  const action = decodeAuditAction(record.action);
  const author = action.kind === 'joined' ? 'join token' : `${who}${host === undefined ? '' : ` on ${host}`}`;
  if (reason === '') return `${author}: ${actionText(action, difference) ?? record.action}`;
  if (action.kind === 'configure') return `${author}: ${reason}`;
  return `${author}: ${actionText(action, difference) ?? record.action}: ${reason}`;
}

/** Returns undefined for an action whose stored form reads well. */
function actionText(action: AuditAction, difference: readonly string[]): string | undefined {
  switch (action.kind) {
    case 'configure':
      return 'changed the configuration';
    case 'ticket':
      return ticketText(difference);
    case 'openInvitation':
      return 'join token created for any node';
    case 'invitation':
      return `join token created for ${action.node}`;
    case 'dashboardToken':
      return `dashboard token created for ${action.name}`;
    case 'dashboardTokenWithRoles':
      return `dashboard token created for ${action.name} as ${action.roles}`;
    case 'dashboardAuthority':
      return 'dashboard CA created';
    case 'dashboardAuthorityEnd':
      return 'dashboard CA discarded';
    case 'joined':
      return `node ${action.node} joined`;
    case 'removed':
      return `node ${action.node} removed`;
    case 'addresses':
      return `node ${action.node} moved to ${action.addresses}`;
    case 'confirmFenced':
      return `confirmed that ${action.node} is powered off`;
    default:
      return undefined;
  }
}

function ticketText(difference: readonly string[]): string {
  for (const [stored, shown] of TICKET_CHANGES) {
    const name = difference.find((each) => each.endsWith(stored))?.slice(0, -stored.length);
    // With a `=`, the match is only the end of another attribute's value.
    if (name !== undefined && !name.includes('=')) return `ticket ${name} ${shown}`;
  }
  return `ticket ${difference.join(', ')}`;
}
