import { downtimeOf, incidentsIn, storiesOf } from '@holdfast/admin';
import type { HistoryEvent, StatusReport } from '@holdfast/client';
import type { PeriodView, Span, StoryView } from './cluster-view.ts';
import { viewRunbook } from './view-problems.ts';

const MAX_STORIES = 12;
/** More marks than this cannot be told apart on a timeline. The latest are kept, and totals count all. */
const MAX_MARKS = 200;
/** The lengths to which the timeline zooms. Fixed steps keep the scale still while an outage grows. */
const ZOOMS_MS = [4, 10, 30, 60, 240, 720].map((minutes) => minutes * 60_000);
/** An outage counts as current for this long after its end, so that the operator sees the recovery. */
const AFTERMATH_MS = 600_000;

/** Returns the latest history entries, newest first, omitting those of level `note`. Repeats count as of the last. */
export function viewStories(events: readonly HistoryEvent[]): StoryView[] {
  return storiesOf(events)
    .filter(({ level }) => level !== 'note')
    .map(({ endMs, events: _, ...story }) => ({ ...story, atMs: story.repeats ? endMs : story.atMs }))
    .sort((one, other) => one.atMs - other.atMs)
    .slice(-MAX_STORIES)
    .reverse();
}

/** Returns the incidents and the downtime of a period that ends at the present. */
export function viewPeriod(
  events: readonly HistoryEvent[],
  status: StatusReport | undefined,
  period: Span,
): PeriodView {
  const incidents = incidentsIn(events, status?.incidents)
    .map(({ id, code, severity, summary, sinceMs, resolvedMs, acknowledged }) => ({
      id,
      level: severity,
      text: summary,
      sinceMs,
      untilMs: resolvedMs ?? period.untilMs,
      open: resolvedMs === undefined,
      ...viewRunbook(code),
      ...(acknowledged && { acknowledged }),
    }))
    .filter(({ untilMs }) => untilMs > period.sinceMs);
  const downtime = downtimeOf(events, status, period).map(({ resource, totalMs, outages }) => ({
    resource,
    totalMs,
    outages: outages.slice(-MAX_MARKS).map(({ sinceMs, untilMs }) => ({ sinceMs, untilMs })),
  }));
  const ranks = new Map(status?.resources.map(({ id, sinceMs }) => [id, sinceMs === undefined ? 1 : 2]));
  downtime.sort((one, other) => (ranks.get(other.resource) ?? 0) - (ranks.get(one.resource) ?? 0));
  return { ...period, incidents: incidents.slice(-MAX_MARKS), downtime };
}

/**
 * Returns the length of a period that shows the current outages and critical incidents from their beginning. Those
 * that are long enough to be seen in a whole day need no zoom. Without quorum, no outage is known to be over.
 */
export function outageZoomMs(
  { incidents, downtime, untilMs }: PeriodView,
  isQuorate: boolean,
): number | undefined {
  const spans = [
    ...downtime.flatMap(({ outages }) => outages.slice(-1)),
    ...incidents.filter(({ level }) => level === 'critical'),
  ];
  const zooms = spans
    .filter((span) => !isQuorate || untilMs - span.untilMs < AFTERMATH_MS)
    .flatMap(({ sinceMs }) => ZOOMS_MS.find((zoomMs) => zoomMs > untilMs - sinceMs) ?? []);
  return zooms.length === 0 ? undefined : Math.max(...zooms);
}
