import { expect, test } from 'vitest';
import { hostWarningsIn } from '../src/host-warning.ts';
import { statusWarning } from '../src/status-warning.ts';

const remedy = { precondition: 'If it has moved', arguments: ['node', 'address', 'n2', '192.0.2.2'] };
const MOVED = statusWarning('ADDRESS_OUTDATED', 'n2 is elsewhere.', {
  nodes: ['n2'],
  advice: 'Check it.',
  remedy,
});

test('a warning reaches the other nodes with its fact, advice and remedy', () => {
  expect(hostWarningsIn('n2', JSON.parse(JSON.stringify([MOVED])))).toEqual([MOVED]);
});

test('a warning keeps its resources and times, from which its incident takes its identity', () => {
  const sent = { ...MOVED, resources: ['web'], atMs: 5, timesMs: [5] };
  expect(hostWarningsIn('n2', [sent])).toEqual([sent]);
});

test('a node speaks only for its own host', () => {
  const sent = [{ ...MOVED, nodes: ['n3'], level: 'critical' }, statusWarning('NO_QUORUM', 'No quorum.')];
  expect(hostWarningsIn('n2', sent)).toEqual([MOVED]);
});

test('malformed warnings and unknown codes are skipped', () => {
  const sent = [null, 7, 'text', { code: 'DISK_FULL' }, { code: 'toString', text: 'a' }, { text: 'a' }];
  expect(hostWarningsIn('n2', sent)).toEqual([]);
});

test.each([{ arguments: 'status' }, { arguments: [7] }, { ...remedy, precondition: 'x'.repeat(601) }])(
  'a malformed remedy is dropped as a whole (%#)',
  (malformed) => {
    const [warning] = hostWarningsIn('n2', [{ ...MOVED, remedy: malformed }]);
    expect([warning?.text, warning?.remedy]).toEqual(['n2 is elsewhere. Check it.', undefined]);
  },
);

test('only well-formed warnings count towards the limit, as 0.13.0 sends each text a second time', () => {
  const sent = Array.from({ length: 25 }, (_, at) => [
    'n2: slow.',
    { key: `${at}`, text: 'n2: slow.' },
  ]).flat();
  expect(hostWarningsIn('n2', sent, 'EARLY_WARNING')).toHaveLength(20);
});

test('an early warning of 0.13.0 has no code', () => {
  const sent = { key: 'loss link 0 to n1', text: 'n2: lossy.', manyText: 'Many nodes: lossy.' };
  expect(hostWarningsIn('n2', [sent], 'EARLY_WARNING')).toMatchObject([
    { ...sent, code: 'EARLY_WARNING', nodes: ['n2'] },
  ]);
});
