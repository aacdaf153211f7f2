import type { HistoryEvent } from '@holdfast/client';
import type { FetchedHistory } from './fetch-history.ts';
import { coverageLines, incidentLine, RANGE_IS_CUT } from './format-incidents.ts';
import { timeText } from './read-time.ts';
import { eventText } from './stories/event-text.ts';
import type { Story } from './stories/stories.ts';

const TIME_WIDTH = 16;
/** Maximum number of incidents below the entries. */
const MAX_INCIDENTS = 5;

/**
 * Summarizes an entry: its time, causes, the cluster's actions, and the id for `history show`. @param whole whether
 * to list every cause even if there are more than three
 */
export function storyLines(story: Story, whole = false): string[] {
  const { id, atMs, endMs, causes, effects, level, repeats } = story;
  const mark = level === 'fault' ? '!' : ' ';
  const [first = '', ...others] = causes;
  const shownCauses =
    others.length > 2 && !whole ? [...others.slice(0, 1), `and ${others.length - 1} more`] : others;
  const times =
    repeats === undefined ? [] : [`occurred ${repeats} times from ${timeText(atMs)} to ${timeText(endMs)}`];
  return [
    `${timeText(atMs)} ${mark} ${first}  [${id}]`,
    ...shownCauses.map((cause) => `${' '.repeat(TIME_WIDTH)} ${cause}`),
    ...[...effects, ...times].map((effect) => `${' '.repeat(TIME_WIDTH)}   ${effect}`),
  ];
}

/**
 * Formats as many entries as fit on the screen, newest last, and then the incidents. Drops notes first, then the
 * entries that ended earliest, and prints how many were dropped.
 * @param rows undefined for no limit
 * @param whole whether to list every cause and incident
 */
export function historyLines(history: FetchedHistory, rows: number | undefined, whole = false): string[] {
  const { stories, heard, sinceMs } = history;
  const head = [
    `history since ${timeText(sinceMs)}, reported by ${heard.join(', ')}`,
    ...coverageLines(history, RANGE_IS_CUT),
  ];
  const foot = incidentLines(history, whole);
  const unknown = history.unknownNames
    ? `; the cluster now has nothing named ${history.unknownNames.join(', ')}`
    : '';
  if (stories.length === 0) return [...head, `no entries${unknown}`, ...foot];
  const all = stories.map((story) => ({ story, lines: storyLines(story, whole) }));
  const availableRows = Math.max(10, (rows ?? Number.POSITIVE_INFINITY) - head.length - foot.length - 2);
  const fits = all.reduce((sum, { lines }) => sum + lines.length, 0) <= availableRows;
  const candidates = fits ? all : all.filter(({ story }) => story.level !== 'note');
  const kept = new Set<Story>();
  let usedRows = 0;
  for (const { story, lines } of candidates.toSorted((one, other) => other.story.endMs - one.story.endMs)) {
    usedRows += lines.length;
    if (kept.size > 0 && usedRows > availableRows) break;
    kept.add(story);
  }
  const left = all.length - kept.size;
  return [
    ...head,
    ...(left > 0 ? [`${left} older or minor ${left === 1 ? 'entry' : 'entries'} not shown: use --all`] : []),
    ...all.flatMap(({ story, lines }) => (kept.has(story) ? lines : [])),
    ...foot,
  ];
}

/** Lists the open incidents and the latest others. */
function incidentLines({ incidents }: FetchedHistory, whole: boolean): string[] {
  if (incidents.length === 0) return [];
  const open = incidents.filter(({ state }) => state === 'open');
  const ranked = [...open, ...incidents.slice(open.length).reverse()];
  const shown = new Set(whole ? ranked : ranked.slice(0, MAX_INCIDENTS));
  const more = incidents.length - shown.size;
  return [
    '',
    'incidents (details: holdfast history incident ID)',
    ...incidents.filter((each) => shown.has(each)).map(incidentLine),
    ...(more > 0 ? [`and ${more} more: use holdfast history incident`] : []),
  ];
}

/** Formats every event of an entry in full, including agent output. */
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
