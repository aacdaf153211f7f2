import type { LinkQuality } from '@holdfast/client';
import { expect, test } from 'vitest';
import { formatLinks } from '../../src/status/format-links.ts';
import { paint } from '../../src/status/terminal-colours.ts';

test('the links of a voter with 199 peers fit on a screen, with the worst first', () => {
  const figures = {
    roundTripMs: 0.42,
    heartbeats: 900,
    lateHeartbeats: 0,
    longestSilenceMs: 230,
    reconnections: 0,
  };
  const links = Array.from(
    { length: 398 },
    (_, at): LinkQuality => ({ ...figures, peer: `n${at >> 1}`, link: at % 2, state: 'up' }),
  );
  links[301] = { ...figures, peer: 'n150', link: 1, state: 'lossy', lateHeartbeats: 45 };
  links[396] = {
    ...figures,
    peer: 'n198',
    link: 0,
    state: 'down',
    roundTripMs: null,
    longestSilenceMs: null,
  };
  const lines = formatLinks(links, paint(false));
  expect(lines).toHaveLength(18);
  expect([...lines.slice(0, 4), lines.at(-1)]).toEqual([
    '    peer  link  state  round trip  late heartbeats  longest silence  reconnections',
    '  * n198  0     down   -           0 of 900         -                0',
    '  * n150  1     lossy  0.4 ms      45 of 900        0.2 s            0',
    '  * n0    0     up     0.4 ms      0 of 900         0.2 s            0',
    '  * 382 more, 382 of them up (holdfast status --json shows all)',
  ]);
});
