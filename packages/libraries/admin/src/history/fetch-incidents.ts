import type { ControlClient, HistoryEvent, HistoryReport, Incident, StatusReport } from '@holdfast/client';
import { recoveryOf } from '@holdfast/health';
import { HoldfastError } from '@holdfast/model';
import { clusterTimeMs } from '../configuration/timed-edit.ts';
import { type Period, type PeriodFlags, readPeriod } from './read-time.ts';
import { type Downtime, downtimeOf, INCIDENT_EVENTS, incidentsIn } from './stories/incident-history.ts';
import { outageTestOf } from './stories/incident-outages.ts';
import { type IncidentTimeline, timelineOf } from './stories/incident-timeline.ts';

/** An incident and its state. `unrecorded`: the cluster no longer lists it, but the history lacks its end. */
export interface PastIncident extends Incident {
  readonly state: 'open' | 'resolved' | 'unrecorded';
  /** Says that the subjects of an open incident are back; absent if they are not. */
  readonly recovery?: string;
}

/** The nodes that contributed to a history, and whether it is complete. */
export type Coverage = Omit<HistoryReport, 'events'>;

export interface FetchedIncidents extends Coverage, Period {
  /** The open ones first, and otherwise oldest first. */
  readonly incidents: readonly PastIncident[];
}

/** Everything that the history has about one incident. */
export interface PostMortem extends Coverage, IncidentTimeline {
  readonly incident: PastIncident;
  /** The summary and the cause with which the incident was opened; absent if they have not changed. */
  readonly opening?: Pick<Incident, 'summary' | 'cause'>;
  /** Until now for an open incident; null if the end was not recorded. */
  readonly durationMs: number | null;
  readonly downtime: readonly Downtime[];
}

/** How much history is read before an incident, so that the entry that leads up to it is complete. Milliseconds. */
const BEFORE_MS = 30 * 60_000;
/** How much history is read after an incident, for the events that end it, and how far an outage may precede it. */
const MARGIN_MS = 5_000;

/** Fetches the incidents that were open at some time in a period. @throws HoldfastError */
export async function fetchIncidents(client: ControlClient, flags: PeriodFlags): Promise<FetchedIncidents> {
  const nowMs = await clusterTimeMs(client);
  const period = readPeriod(flags, nowMs);
  // An incident that began in the period may have been resolved after it.
  const [{ events, ...coverage }, status] = await Promise.all([
    client.history({ sinceMs: period.sinceMs, untilMs: nowMs, words: INCIDENT_EVENTS }),
    statusOrNone(client),
  ]);
  return { ...coverage, ...period, incidents: incidentsWithin(period, events, status) };
}

/** Returns the incidents of a period, open ones first. @param events must extend to the present */
export function incidentsWithin(
  { sinceMs, untilMs }: Period,
  events: readonly HistoryEvent[],
  status: StatusReport | undefined,
): PastIncident[] {
  return incidentsIn(events, status?.incidents)
    .filter((each) => each.sinceMs <= untilMs && (each.resolvedMs ?? sinceMs) >= sinceMs)
    .map((each) => withState(each, status))
    .sort((one, other) => Number(other.state === 'open') - Number(one.state === 'open'));
}

/** Collects the post-mortem of an incident of any age. @throws HoldfastError NOT_KEPT */
export async function fetchPostMortem(client: ControlClient, id: string): Promise<PostMortem> {
  const nowMs = await clusterTimeMs(client);
  const [named, status] = await Promise.all([
    client.history({ sinceMs: 0, untilMs: nowMs, words: [JSON.stringify(id)] }),
    statusOrNone(client),
  ]);
  const found = incidentsIn(named.events, status?.incidents).find((each) => each.id === id);
  if (!found) throw new HoldfastError('NOT_KEPT', { kind: 'incident', id });
  const incident = withState(found, status);
  const { sinceMs, resolvedMs = nowMs } = incident;
  const untilMs = Math.min(nowMs, resolvedMs + MARGIN_MS);
  const [{ events, ...coverage }, outages] = await Promise.all([
    fetchAround(client, { sinceMs, untilMs }),
    client.history({ sinceMs, untilMs: nowMs, words: ['outages-ended'] }),
  ]);
  const downtime = downtimeOf(
    outages.events,
    status,
    { sinceMs: sinceMs - MARGIN_MS, untilMs },
    outageTestOf(events, incident),
  );
  const durationMs = incident.state === 'unrecorded' ? null : Math.max(0, resolvedMs - sinceMs);
  const opening = openingOf(incident, named.events);
  return { incident, ...opening, durationMs, downtime, ...timelineOf(events, incident), ...coverage };
}

/** An incident follows its problem, so that in the end it may describe only a consequence of the first fault. */
function openingOf(incident: Incident, events: readonly HistoryEvent[]): Pick<PostMortem, 'opening'> {
  const opened = incidentsIn(events.filter(({ event }) => event === 'incident-opened'));
  const { summary, cause } = opened.find(({ id }) => id === incident.id) ?? incident;
  return summary === incident.summary && cause === incident.cause ? {} : { opening: { summary, cause } };
}

/** Returns the status, or undefined if the node has none. The history does not depend on it. */
export async function statusOrNone(client: ControlClient): Promise<StatusReport | undefined> {
  try {
    return await client.status();
  } catch (error) {
    if (error instanceof HoldfastError) return undefined;
    throw error;
  }
}

/** Fetches the events of an incident. If they are too many, the middle is omitted instead of the beginning. */
async function fetchAround(client: ControlClient, incident: Period): Promise<HistoryReport> {
  const sinceMs = Math.max(0, incident.sinceMs - BEFORE_MS);
  const report = await client.history({ sinceMs, untilMs: incident.untilMs });
  if (!report.isCut) return report;
  const untilMs = Math.min(incident.untilMs, incident.sinceMs + BEFORE_MS);
  const beginning = await client.history({ sinceMs, untilMs });
  const byId = new Map([...beginning.events, ...report.events].map((event) => [event.id, event]));
  return { ...report, events: [...byId.values()] };
}

function withState(incident: Incident, status: StatusReport | undefined): PastIncident {
  if (incident.resolvedMs !== undefined) return { ...incident, state: 'resolved' };
  // Only a node with quorum knows every open incident.
  const isGone = status?.quorate === true && !status.incidents?.some(({ id }) => id === incident.id);
  if (isGone) return { ...incident, state: 'unrecorded' };
  const recovery = status && recoveryOf(incident, status);
  return { ...incident, state: 'open', ...(recovery && { recovery }) };
}
