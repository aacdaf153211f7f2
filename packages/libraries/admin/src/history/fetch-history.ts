import type { ControlClient, HistoryEvent, HistoryReport, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { clusterTimeMs } from '../configuration/timed-edit.ts';
import { type FetchedIncidents, incidentsWithin, statusOrNone } from './fetch-incidents.ts';
import { type Period, type PeriodFlags, readPeriod } from './read-time.ts';
import { INCIDENT_EVENTS } from './stories/incident-history.ts';
import { isAbout, type Story, type Subject, storiesOf } from './stories/stories.ts';

export interface HistoryFlags extends PeriodFlags {
  readonly resource?: readonly string[] | undefined;
  readonly node?: readonly string[] | undefined;
  /** Whether every repetition of an entry is listed. */
  readonly all?: boolean | undefined;
}

/** The entries and incidents in a time range, and how complete the history is. */
export interface FetchedHistory extends FetchedIncidents {
  readonly stories: readonly Story[];
  /** If there are no entries: the names asked for that no present resource or node has. */
  readonly unknownNames?: readonly string[];
}

/** How much history is fetched on each side of an event, so that its entry is complete. Milliseconds. */
const CONTEXT_MS = 30 * 60_000;

/** Fetches the cluster's history, by default for the last 24 hours. @throws HoldfastError */
export async function fetchHistory(client: ControlClient, flags: HistoryFlags): Promise<FetchedHistory> {
  const nowMs = await clusterTimeMs(client);
  const period = readPeriod(flags, nowMs);
  const names = flags.resource?.length ? flags.resource : (flags.node ?? []);
  const [{ events, ...coverage }, status, later] = await Promise.all([
    names.length > 0 ? eventsAbout(client, period, names) : client.history(period),
    statusOrNone(client),
    // An incident that began in the period may have been resolved after it.
    period.untilMs < nowMs
      ? client.history({ sinceMs: period.untilMs, untilMs: nowMs, words: INCIDENT_EVENTS })
      : undefined,
  ]);
  const subject: Subject = { resources: flags.resource ?? [], nodes: flags.node ?? [] };
  const stories = storiesOf(events, { isFolded: !flags.all }).filter((story) =>
    story.events.some((event) => isAbout(event, subject)),
  );
  const overlap = (wanted: readonly string[], names: readonly string[]) =>
    wanted.length === 0 || wanted.some((name) => names.includes(name));
  const incidents = incidentsWithin(period, [...events, ...(later?.events ?? [])], status).filter(
    ({ resources, nodes }) => overlap(subject.resources, resources) && overlap(subject.nodes, nodes),
  );
  const unknownNames = status && stories.length === 0 ? namesUnknownTo(status, subject) : [];
  return { ...coverage, ...period, stories, incidents, ...(unknownNames.length > 0 && { unknownNames }) };
}

function namesUnknownTo({ resources, nodes }: StatusReport, subject: Subject): string[] {
  return [
    ...subject.resources.filter(
      (name) => !resources.some(({ id, parents }) => [id, ...parents].includes(name)),
    ),
    ...subject.nodes.filter((name) => !nodes.some((each) => each.name === name)),
  ];
}

/**
 * Returns the events of a period that have one of the names, with the events around them and those of incidents. The
 * nodes select them before any limit applies, so that a noisy resource does not hide the past of a quiet one.
 */
async function eventsAbout(
  client: ControlClient,
  period: Period,
  names: readonly string[],
): Promise<HistoryReport> {
  const named = await client.history({ ...period, names });
  const [first, last] = [named.events[0], named.events.at(-1)];
  if (!first || !last) return named;
  const others = await Promise.all([
    client.history({
      sinceMs: Math.max(period.sinceMs, first.atMs - CONTEXT_MS),
      untilMs: Math.min(period.untilMs, last.atMs + CONTEXT_MS),
    }),
    client.history({ ...period, words: INCIDENT_EVENTS }),
  ]);
  const byId = new Map([named, ...others].flatMap(({ events }) => events).map((each) => [each.id, each]));
  return { ...named, events: [...byId.values()].sort((one, other) => one.atMs - other.atMs) };
}

/** Finds the entry that contains a transition, a version (`v17`) or an event. @throws HoldfastError NOT_KEPT */
export async function findStory(client: ControlClient, id: string): Promise<Story> {
  const untilMs = await clusterTimeMs(client);
  const { events } = await client.history({ sinceMs: 0, untilMs, words: [JSON.stringify(id)] });
  const isMatch = (event: HistoryEvent) => event.id === id || event.fields.transition === id;
  const atMs = events.find(isMatch)?.atMs;
  if (atMs === undefined) throw new HoldfastError('NOT_KEPT', { kind: 'event or transition', id });
  const around = await client.history({
    sinceMs: Math.max(0, atMs - CONTEXT_MS),
    untilMs: atMs + CONTEXT_MS,
  });
  const stories = storiesOf(around.events, { isFolded: false }).filter((each) => each.events.some(isMatch));
  const story = stories.find((each) => each.id === id) ?? stories[0];
  if (!story) throw new HoldfastError('NOT_KEPT', { kind: 'event or transition', id });
  // A transition with several causes has operations in several entries.
  const others = stories.flatMap((each) => (each === story ? [] : each.events.filter(isMatch)));
  if (others.length === 0) return story;
  return { ...story, events: [...story.events, ...others].sort((one, other) => one.atMs - other.atMs) };
}
