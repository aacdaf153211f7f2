import type { AuditRecord } from '@holdfast/protocol';

/** The stored forms of `action`, which programs compare and which therefore cannot change, and how each is shown. */
const ACTIONS: readonly (readonly [RegExp, string])[] = [
  [/^member /, 'node '],
  [/^token for any name$/, 'join token created for any node'],
  [/^token for /, 'join token created for '],
  [/^dashboard token for /, 'dashboard token created for '],
  [/^authority for the certificates of the dashboard$/, 'dashboard CA created'],
  [/^authority for the certificates of the dashboard ended$/, 'dashboard CA discarded'],
];

/** The stored differences of a ticket, without its name, and how each is shown. The first match applies. */
const TICKET_CHANGES: readonly (readonly [string, string])[] = [
  [' granted=true', 'granted'],
  [' granted=false', 'revoked'],
  [' standby=true', 'put in standby'],
  [' standby=false', 'activated'],
  [' (forgotten)', 'deleted'],
];

function ticketAction(difference: readonly string[]): string {
  for (const [stored, shown] of TICKET_CHANGES) {
    const name = difference.find((each) => each.endsWith(stored))?.slice(0, -stored.length);
    // With a `=`, the match is only the end of another attribute's value.
    if (name !== undefined && !name.includes('=')) return `ticket ${name} ${shown}`;
  }
  return `ticket ${difference.join(', ')}`;
}

/** Returns an audit record with its `action` and `who` in the words of the manual, for display only. */
export function withAuditWording<Record extends Pick<AuditRecord, 'action' | 'who' | 'difference'>>(
  record: Record,
): Record {
  const action =
    record.action === 'ticket'
      ? ticketAction(record.difference ?? [])
      : ACTIONS.reduce((text, [stored, shown]) => text.replace(stored, shown), record.action);
  return { ...record, action, who: record.who === 'its token' ? 'join token' : record.who };
}
