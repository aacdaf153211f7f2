import { downtimeOf } from '@holdfast/admin';
import type { HistoryEvent, Outage, StatusReport } from '@holdfast/client';

/** More outages than this are not kept, so that a flapping resource cannot fill the memory. */
const MAX_OUTAGES = 5_000;

/**
 * Remembers the outages that a status has reported. The history records an outage only when a leader sees it end, and
 * a status without quorum reports none, so an outage would otherwise vanish when the cluster gets worse.
 */
export class SeenOutages {
  readonly #outages = new Map<string, Outage>();

  observe(status: StatusReport, nowMs: number): void {
    for (const { outages } of downtimeOf([], status, { sinceMs: 0, untilMs: nowMs }))
      for (const outage of outages) this.#outages.set(keyOf(outage), outage);
    for (const key of this.#outages.keys()) if (this.#outages.size > MAX_OUTAGES) this.#outages.delete(key);
  }

  /** Returns the events, with one more for the outages that they lack. These end when they were last reported. */
  addTo(events: readonly HistoryEvent[], nowMs: number): HistoryEvent[] {
    const recorded = new Set(
      downtimeOf(events, undefined, { sinceMs: 0, untilMs: nowMs }).flatMap(({ outages }) =>
        outages.map(keyOf),
      ),
    );
    const outages = [...this.#outages.values()].filter((outage) => !recorded.has(keyOf(outage)));
    return [
      ...events,
      {
        id: 'seen',
        from: '',
        level: 'info',
        event: 'outages-ended',
        message: '',
        atMs: nowMs,
        fields: { outages },
      },
    ];
  }
}

function keyOf({ resource, sinceMs }: Outage): string {
  return `${resource} ${sinceMs}`;
}
