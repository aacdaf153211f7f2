import {
  type ControlClient,
  type HistoryReport,
  isAbout,
  type Story,
  type Subject,
  storiesOf,
} from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { dayBefore, readTime } from './read-time.ts';

/** Flags that filter the history. */
export interface HistoryFlags {
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  readonly resource?: readonly string[] | undefined;
  readonly node?: readonly string[] | undefined;
}

/** The incidents in a time range, and how complete the history is. */
export interface FetchedHistory extends Omit<HistoryReport, 'events'> {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly stories: readonly Story[];
}

/** How much history is fetched on each side of an event, so that its incident is complete. Milliseconds. */
const CONTEXT_MS = 30 * 60_000;

/** Fetches the cluster's history, by default for the last 24 hours. @throws HoldfastError */
export async function fetchHistory(client: ControlClient, flags: HistoryFlags): Promise<FetchedHistory> {
  const nowMs = Date.now();
  const sinceMs = flags.since === undefined ? dayBefore(nowMs) : readTime(flags.since, nowMs);
  const untilMs = flags.until === undefined ? nowMs : readTime(flags.until, nowMs);
  if (sinceMs > untilMs)
    throw new HoldfastError('USAGE', { problem: 'the start of the time range is after its end' });
  const { events, ...rest } = await client.history({ sinceMs, untilMs });
  const subject: Subject = { resources: flags.resource ?? [], nodes: flags.node ?? [] };
  const stories = storiesOf(events).filter((story) => story.events.some((event) => isAbout(event, subject)));
  return { ...rest, sinceMs, untilMs, stories };
}

/** Finds the incident that contains a transition, a version (`v17`) or an event. @throws HoldfastError NOT_KEPT */
export async function findStory(client: ControlClient, id: string): Promise<Story> {
  const untilMs = Date.now();
  const { events } = await client.history({ sinceMs: 0, untilMs, words: [JSON.stringify(id)] });
  const isMatch = (event: (typeof events)[number]) => event.id === id || event.fields.transition === id;
  const atMs = events.find(isMatch)?.atMs;
  if (atMs === undefined) throw new HoldfastError('NOT_KEPT', { kind: 'event or transition', id });
  const around = await client.history({
    sinceMs: Math.max(0, atMs - CONTEXT_MS),
    untilMs: atMs + CONTEXT_MS,
  });
  const story = storiesOf(around.events).find((each) => each.events.some(isMatch));
  if (!story) throw new HoldfastError('NOT_KEPT', { kind: 'event or transition', id });
  return story;
}
