import { withoutSecrets } from '@holdfast/model';
import type { HistoryEvent } from '@holdfast/protocol';
import type { JournalLine } from '@holdfast/store';

/** Kinds of lines: an event, a change of the configuration, a whole configuration. */
export const KIND = { event: 'e', change: 'c', base: 'b' } as const;

/** True for an event that agents cause again and again: it must not take the place of a fencing. */
export function isAttributesLine({ text }: JournalLine): boolean {
  return text.includes('"event":"attributes"');
}

/** True for the report of a drill. */
export function isDrillLine({ text }: JournalLine): boolean {
  return text.includes('"event":"drill-ended"');
}

/** An event as it is kept: without the values of secrets. */
export function eventLine(event: HistoryEvent): JournalLine {
  const text = JSON.stringify({ ...event, fields: withoutSecrets(event.fields) });
  return { kind: KIND.event, atMs: event.atMs, id: event.id, text };
}
