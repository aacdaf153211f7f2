import { eventText, type HistoryEvent, type Story } from '@holdfast/client';
import type { FetchedHistory } from './fetch-history.ts';

const TIME_WIDTH = 16;

/** Formats a timestamp in local time, such as `12-22 22:14:03`. */
export function timeText(atMs: number): string {
  const date = new Date(atMs);
  const two = (value: number) => String(value).padStart(2, '0');
  const day = `${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  return `${day} ${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
}

/** A run of identical incidents, represented by the latest one. */
interface Repeated {
  readonly story: Story;
  readonly times: number;
  readonly sinceMs: number;
}

/** Collapses consecutive incidents that differ only in their durations. */
function collapseRepeats(stories: readonly Story[]): Repeated[] {
  const all: Repeated[] = [];
  const dedupKey = ({ causes }: Story) => causes.join('\n').replace(/ after [\d.]+ (ms|s|min)/g, '');
  for (const story of stories) {
    const before = all.at(-1);
    if (before && dedupKey(before.story) === dedupKey(story))
      all.splice(-1, 1, { story, times: before.times + 1, sinceMs: before.sinceMs });
    else all.push({ story, times: 1, sinceMs: story.atMs });
  }
  return all;
}

/**
 * Summarizes an incident: its time, causes, the cluster's actions, and the id for `history show`. @param whole whether
 * to list every cause even if there are more than three
 */
export function storyLines({ id, atMs, causes, effects, level }: Story, whole = false): string[] {
  const mark = level === 'fault' ? '!' : ' ';
  const [first = '', ...others] = causes;
  const shownCauses =
    others.length > 2 && !whole ? [...others.slice(0, 1), `and ${others.length - 1} more`] : others;
  return [
    `${timeText(atMs)} ${mark} ${first}  [${id}]`,
    ...shownCauses.map((cause) => `${' '.repeat(TIME_WIDTH)} ${cause}`),
    ...effects.map((effect) => `${' '.repeat(TIME_WIDTH)}   ${effect}`),
  ];
}

/**
 * Formats as many incidents as fit on the screen, newest last. Drops notes first, then the oldest incidents, and prints
 * how many were dropped. @param rows undefined for no limit @param whole whether to list every cause
 */
export function historyLines(history: FetchedHistory, rows: number | undefined, whole = false): string[] {
  const { stories, heard, unheard, copied = [], isCut, sinceMs } = history;
  const missing = unheard.filter((name) => !copied.includes(name));
  const head = [
    `history since ${timeText(sinceMs)}, reported by ${heard.join(', ')}`,
    ...(copied.length > 0 ? [`no response from ${copied.join(', ')}: using copies kept by other nodes`] : []),
    ...(missing.length > 0
      ? [`no response from ${missing.join(', ')}: events stored only there are missing`]
      : []),
    ...(isCut ? ['too many events, so the oldest are omitted: choose a shorter time range'] : []),
  ];
  const all = collapseRepeats(stories).map(({ story, times, sinceMs: firstMs }) => {
    const more =
      times > 1 ? [`${' '.repeat(TIME_WIDTH)}   occurred ${times} times since ${timeText(firstMs)}`] : [];
    return { story, lines: [...storyLines(story, whole), ...more] };
  });
  const availableRows = rows === undefined ? Number.POSITIVE_INFINITY : Math.max(10, rows - head.length - 2);
  const size = (some: typeof all) => some.reduce((sum, { lines }) => sum + lines.length, 0);
  let shown = all;
  if (size(shown) > availableRows) shown = shown.filter(({ story }) => story.level !== 'note');
  while (shown.length > 1 && size(shown) > availableRows) shown = shown.slice(1);
  const left = all.length - shown.length;
  if (all.length === 0) return [...head, 'no incidents'];
  return [
    ...head,
    ...(left > 0 ? [`${left} older or minor incident${left === 1 ? '' : 's'} not shown: use --all`] : []),
    ...shown.flatMap(({ lines }) => lines),
  ];
}

/** Formats every event of an incident in full, including agent output. */
export function storyDetails({ events }: Story): string[] {
  return events.flatMap((event) => [
    `${timeText(event.atMs)}.${String(event.atMs % 1000).padStart(3, '0')}  ${eventText(event)}  [${event.id}]`,
    ...detailsOf(event).map((line) => `    ${line}`),
  ]);
}

function detailsOf({ event, fields }: HistoryEvent): string[] {
  const { difference, output, steps } = fields;
  const lines: string[] = [];
  if (event === 'transition' && Array.isArray(steps))
    for (const { operation, resource, node } of steps as {
      operation: string;
      resource: string;
      node: string;
    }[])
      lines.push(operation === 'stonith' ? `fence ${node}` : `${operation} ${resource} on ${node}`);
  if (Array.isArray(difference)) lines.push(...(difference as string[]));
  if (typeof output === 'string' && output !== '')
    lines.push(...output.split('\n').map((line) => `| ${line}`));
  return lines;
}
