import { expect, test } from 'vitest';
import { showStatus } from '../../src/status/show-status.ts';
import { node, resource, status } from '../status-fixtures.ts';

const names = Array.from({ length: 200 }, (_, at) => `n${at + 1}`);
const healthy = names.map((name, at) => node(name, { voter: at < 3 }));

test('the full status of 200 nodes lists the problems first and folds the healthy non-voters', () => {
  const nodes = healthy
    .with(49, node('n50', { voter: false, standby: true }))
    .with(99, node('n100', { voter: false, links: [{ link: 1, up: false, lastHeardMs: null }] }))
    .with(149, node('n150', { voter: false, state: 'unclean' }));
  const lines = showStatus(status({ nodes, resources: [resource('web', { nodes: names })] }), { all: true });
  expect(lines.filter((line) => /\* (Node |\d+ non-voting|web)/.test(line))).toEqual([
    '  * Node n150: UNCLEAN (offline) (non-voting)',
    '  * Node n100: online (non-voting, link 1 down)',
    '  * Node n50: online (non-voting, standby)',
    '  * Node n1: online (leader)',
    '  * Node n2: online',
    '  * Node n3: online',
    '  * 194 non-voting nodes online (holdfast node list shows all)',
    '  * web\t(ocf:acme:web):\t Started n1, n2, n3, n4 and 196 more',
  ]);
});

test('the brief status of a clone on 200 nodes names the promoted instance', () => {
  const copies = names.map(
    (name) =>
      ({
        id: 'db',
        node: name,
        role: name === 'n77' ? 'Promoted' : 'Unpromoted',
        failed: false,
        blocked: false,
      }) as const,
  );
  const lines = showStatus(
    status({ nodes: healthy, resources: [resource('db', { role: 'Promoted', nodes: names, copies })] }),
    {},
  );
  expect(lines).toContain('db on n77 (promoted), n1, n2, n3 and 196 more');
  expect(lines.length).toBeLessThan(12);
});
