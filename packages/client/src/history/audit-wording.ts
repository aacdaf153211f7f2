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

/** Returns an audit record with its `action` and `who` in the words of the manual, for display only. */
export function withAuditWording<Record extends Pick<AuditRecord, 'action' | 'who'>>(record: Record): Record {
  const action = ACTIONS.reduce((text, [stored, shown]) => text.replace(stored, shown), record.action);
  return { ...record, action, who: record.who === 'its token' ? 'join token' : record.who };
}
