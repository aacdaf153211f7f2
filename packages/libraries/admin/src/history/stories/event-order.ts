import { type HistoryEvent, isTypedEvent } from '@holdfast/protocol';
import { INCIDENT_EVENTS } from './incident-history.ts';

const SUMMARIES: ReadonlySet<string> = new Set(INCIDENT_EVENTS);

/** Sorts events, and drops those about incidents and outages, which only summarize other events. */
export function primaryEvents(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  return inOrder(events.filter(({ event }) => !SUMMARIES.has(event)));
}

/** Sorts events by time, but replicated log entries by index, because node clocks differ. */
function inOrder(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const placed = events.map((event) => {
    const { index } = event.fields;
    return { event, atMs: event.atMs, index: typeof index === 'number' ? index : undefined };
  });
  let newestMs = 0;
  const logged = placed.filter(({ index }) => index !== undefined);
  for (const each of logged.sort((one, other) => (one.index ?? 0) - (other.index ?? 0))) {
    newestMs = Math.max(newestMs, each.atMs);
    each.atMs = newestMs;
  }
  return placed
    .sort((one, other) => one.atMs - other.atMs || (one.index ?? 0) - (other.index ?? 0))
    .map(({ event }) => event);
}

/**
 * Keeps one `leader-changed` per term. Drops those that name no leader, and the one with which a node that has started
 * learns of the leader, because that election may have been long before.
 */
export function oneElectionPerTerm(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const terms = new Set<number>();
  const starting = new Set<string>();
  return events.filter((event) => {
    if (event.event === 'booted') starting.add(event.from);
    if (!isTypedEvent(event) || event.event !== 'leader-changed') return true;
    const { leader, term } = event.fields;
    if (leader === null || (starting.delete(event.from) && leader !== event.from) || terms.has(term))
      return false;
    terms.add(term);
    return true;
  });
}
