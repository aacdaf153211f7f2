import { withoutSecrets } from '@holdfast/model';
import type { HistoryEvent } from '@holdfast/protocol';
import type { JournalLine } from '@holdfast/store';

/** Kinds of journal lines: an event, a configuration change, or a complete configuration. */
export const KIND = { event: 'e', change: 'c', base: 'b' } as const;

/** Whether the line is an attribute change. These are frequent and must not displace important events. */
export function isAttributesLine({ text }: JournalLine): boolean {
  return text.includes('"event":"attributes"');
}

export function isDrillLine({ text }: JournalLine): boolean {
  return text.includes('"event":"drill-ended"');
}

/** The search words for the events that a node may be unable to replicate, because it has no contact with others. */
export const QUORUM_WORDS: readonly string[] = ['quorum-lost', 'quorum-reached', 'leader-lost'].map(
  (name) => `"event":"${name}"`,
);

/** Whether the line records a loss of quorum, after which the node is likely to be reset. */
export function isQuorumLossLine({ text }: JournalLine): boolean {
  return text.includes('"event":"quorum-lost"');
}

/** Converts an event to a journal line, with secret values removed. */
export function eventLine(event: HistoryEvent): JournalLine {
  const text = JSON.stringify({ ...event, fields: withoutSecrets(event.fields) });
  return { kind: KIND.event, atMs: event.atMs, id: event.id, text };
}
