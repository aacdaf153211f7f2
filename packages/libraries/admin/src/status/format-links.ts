import type { LinkQuality } from '@holdfast/client';
import { formatTable } from '@holdfast/text';
import { linkRows } from './link-rows.ts';
import type { Paint } from './terminal-colours.ts';

const MAX_LISTED_LINKS = 16;
const HEADINGS = [
  'peer',
  'link',
  'state',
  'round trip',
  'late heartbeats',
  'longest silence',
  'reconnections',
];

/** Formats a table of links. In a large cluster it lists the worst ones, and counts the others. */
export function formatLinks(links: readonly LinkQuality[], paint: Paint): string[] {
  if (links.length === 0) return [];
  const rows = linkRows(links);
  const cells = rows.slice(0, MAX_LISTED_LINKS).map((row) => {
    const { peer, link, state, roundTrip, late, longestSilence, reconnections } = row;
    return [peer, String(link), state, roundTrip, late, longestSilence, String(reconnections)];
  });
  const [headings = '', ...lines] = formatTable([HEADINGS, ...cells]);
  const rest = rows.slice(MAX_LISTED_LINKS);
  const up = rest.filter(({ state }) => state === 'up').length;
  return [
    `    ${paint.dim(headings)}`,
    ...lines.map((line, at) => `  * ${rows[at]?.state === 'up' ? line : paint.warn(line)}`),
    ...(rest.length > 0
      ? [`  * ${rest.length} more, ${up} of them up (holdfast status --json shows all)`]
      : []),
  ];
}
