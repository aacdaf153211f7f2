import { isService } from '@holdfast/health';
import {
  type HistoryEvent,
  type Incident,
  isTypedEvent,
  type Outage,
  type StatusReport,
} from '@holdfast/protocol';

/** The words with which a history query selects only the events that this module reads. */
export const INCIDENT_EVENTS = [
  'incident-opened',
  'incident-acknowledged',
  'incident-resolved',
  'outages-ended',
] as const;

/** The outages of one resource within a period. */
export interface Downtime {
  readonly resource: string;
  /** Oldest first. They do not overlap. */
  readonly outages: readonly Outage[];
  readonly totalMs: number;
}

/** Returns the incidents in the events and those that are open now, each in its latest state, oldest first. */
export function incidentsIn(events: readonly HistoryEvent[], open: readonly Incident[] = []): Incident[] {
  const recorded = events.flatMap((event) =>
    isTypedEvent(event) &&
    (event.event === 'incident-opened' ||
      event.event === 'incident-acknowledged' ||
      event.event === 'incident-resolved')
      ? [event.fields.incident]
      : [],
  );
  const byId = new Map<string, Incident>();
  for (const incident of [...recorded, ...open]) {
    const known = byId.get(incident.id);
    // A leader may have resolved the incident without knowing of its acknowledgement.
    byId.set(
      incident.id,
      known?.resolvedMs === undefined ? { ...known, ...incident } : { ...incident, ...known },
    );
  }
  return [...byId.values()].sort((one, other) => one.sinceMs - other.sinceMs);
}

/**
 * Returns the downtime of each resource that was down in the period, longest first.
 * @param events must extend to the present, because an outage is recorded when it ends
 * @param status supplies the outages that have not ended yet
 * @param isWanted selects the outages that count
 */
export function downtimeOf(
  events: readonly HistoryEvent[],
  status: StatusReport | undefined,
  period: { readonly sinceMs: number; readonly untilMs: number },
  isWanted: (outage: Outage) => boolean = () => true,
): Downtime[] {
  const ended = events.flatMap((event) =>
    isTypedEvent(event) && event.event === 'outages-ended' ? event.fields.outages : [],
  );
  const ongoing = (status?.resources.filter(isService) ?? []).flatMap(({ id, sinceMs }) =>
    sinceMs === undefined ? [] : [{ resource: id, sinceMs, untilMs: period.untilMs }],
  );
  const within = [...ended, ...ongoing]
    .filter(isWanted)
    .map(({ resource, sinceMs, untilMs }) => ({
      resource,
      sinceMs: Math.max(sinceMs, period.sinceMs),
      untilMs: Math.min(untilMs, period.untilMs),
    }))
    .filter(({ sinceMs, untilMs }) => sinceMs < untilMs);
  return [...Map.groupBy(within, ({ resource }) => resource)]
    .map(([resource, all]) => {
      const outages = withoutOverlaps(all);
      return {
        resource,
        outages,
        totalMs: outages.reduce((sum, each) => sum + each.untilMs - each.sinceMs, 0),
      };
    })
    .sort((one, other) => other.totalMs - one.totalMs);
}

/** Two leaders may both have recorded an outage. */
function withoutOverlaps(outages: readonly Outage[]): Outage[] {
  const merged: Outage[] = [];
  for (const outage of outages.toSorted((one, other) => one.sinceMs - other.sinceMs)) {
    const last = merged.at(-1);
    if (last === undefined || outage.sinceMs > last.untilMs) merged.push(outage);
    else merged[merged.length - 1] = { ...last, untilMs: Math.max(last.untilMs, outage.untilMs) };
  }
  return merged;
}
