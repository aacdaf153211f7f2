import { INCIDENT_EVENTS } from '@holdfast/admin';
import type { ControlClient, HistoryEvent, HistoryReport, StatusReport } from '@holdfast/client';
import type { TimelineView } from '../view/cluster-view.ts';
import { outageZoomMs, viewPeriod } from '../view/view-history.ts';
import { SeenOutages } from './seen-outages.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const WEEK_MS = 7 * DAY_MS;
/** Minimum intervals between reads of the whole week, after a complete and after an incomplete response. */
const REREAD_MS = 3_600_000;
const RETRY_MS = 300_000;
/** An event can arrive after newer ones, because the nodes' clocks differ. Milliseconds. */
const OVERLAP_MS = 60_000;
/** About as many events as one response holds. */
const MAX_EVENTS = 30_000;

/** Keeps a week of incident events. The week is read rarely, because each read of the last day adds the new events. */
export class HistoryCache {
  readonly #events = new Map<string, HistoryEvent>();
  #ofDay: readonly HistoryEvent[] = [];
  /** When the day was last read, and since when each node that did not respond then has been missing from it. */
  #readMs = 0;
  #unheardSinceMs = new Map<string, number>();
  #day: TimelineView['coverage'] = 'unavailable';
  #week: TimelineView['coverage'] = 'unavailable';
  #weekDueMs = 0;
  readonly #seen: SeenOutages;

  constructor(seen = new SeenOutages()) {
    this.#seen = seen;
  }

  /** Reads what is new. Returns all events of the last day, or undefined if the history is denied or unavailable. */
  async readDay(
    client: Pick<ControlClient, 'history'>,
    nowMs: number,
  ): Promise<readonly HistoryEvent[] | undefined> {
    const read = (fromMs: number) =>
      client
        .history({ sinceMs: Math.max(nowMs - DAY_MS, fromMs - OVERLAP_MS), untilMs: nowMs })
        .catch(() => undefined);
    const recent = await read(this.#readMs);
    // A node that is back has events from the time in which it did not respond.
    const missedSinceMs = Math.min(
      ...(recent?.heard ?? []).map((node) => this.#unheardSinceMs.get(node) ?? nowMs),
    );
    const report = missedSinceMs < this.#readMs ? await read(missedSinceMs) : recent;
    // If this response is cut, it lacks only older events, which the week supplies.
    this.#day = coverageOf(report && { ...report, isCut: false });
    this.#add(report, nowMs);
    if (!report) return undefined;
    this.#unheardSinceMs = new Map(
      report.unheard.map((node) => [node, this.#unheardSinceMs.get(node) ?? this.#readMs]),
    );
    this.#readMs = nowMs;
    const byId = new Map([...this.#ofDay, ...report.events].map((event) => [event.id, event]));
    const events = [...byId.values()].filter(({ atMs }) => atMs >= nowMs - DAY_MS);
    this.#ofDay = events.sort((one, other) => one.atMs - other.atMs).slice(-MAX_EVENTS);
    return this.#ofDay;
  }

  /** Reads the incident events of the last week, unless that was done recently. */
  async readWeek(client: Pick<ControlClient, 'history'>, nowMs: number): Promise<void> {
    if (nowMs < this.#weekDueMs || this.#day === 'unavailable') return;
    this.#weekDueMs = nowMs + RETRY_MS;
    const query = { sinceMs: nowMs - WEEK_MS, untilMs: nowMs, words: INCIDENT_EVENTS };
    const report = await client.history(query).catch(() => undefined);
    this.#week = coverageOf(report);
    if (this.#week === 'complete') this.#weekDueMs = nowMs + REREAD_MS;
    this.#add(report, nowMs);
  }

  timeline(status: StatusReport | undefined, nowMs: number): TimelineView {
    if (status) this.#seen.observe(status, nowMs);
    const recorded = [...this.#events.values()].sort((one, other) => one.atMs - other.atMs);
    const events = this.#seen.addTo(recorded, nowMs);
    const last = (spanMs: number) => viewPeriod(events, status, { sinceMs: nowMs - spanMs, untilMs: nowMs });
    const day = last(DAY_MS);
    const zoomMs = outageZoomMs(day, status?.quorate !== false);
    return {
      ...(zoomMs !== undefined && { outage: last(zoomMs) }),
      hour: last(HOUR_MS),
      day,
      week: last(WEEK_MS),
      coverage: this.#day === this.#week ? this.#day : 'partial',
    };
  }

  #add(report: HistoryReport | undefined, nowMs: number): void {
    for (const event of report?.events ?? [])
      if (INCIDENT_EVENTS.some((name) => name === event.event)) this.#events.set(event.id, event);
    for (const [id, { atMs }] of this.#events) if (atMs < nowMs - WEEK_MS) this.#events.delete(id);
  }
}

function coverageOf(report: HistoryReport | undefined): TimelineView['coverage'] {
  if (!report) return 'unavailable';
  const { isCut, unheard = [], copied = [] } = report;
  return isCut || unheard.some((name) => !copied.includes(name)) ? 'partial' : 'complete';
}
