import { downtimeOf, type HistoryEvent, incidentsIn, type StatusReport, storiesOf } from '@holdfast/client';
import type { PeriodView, Span, StoryView } from './cluster-view.ts';
import { viewRunbook } from './view-problems.ts';

const MAX_STORIES = 12;
/** More marks than this cannot be told apart on a timeline. The latest are kept, and totals count all. */
const MAX_MARKS = 200;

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
