import { expect, test } from 'vitest';
import { recordOf, systemsOf } from '../../scripts/test-record.mjs';

const ORIGIN = { commit: 'new', isModified: false, startedAt: '' };
const EARLIER = { commit: 'old' };
const SEEDS = { ...ORIGIN, campaign: 'faults', first: 10, count: 6, failed: [], simulatedMs: 3_600_000 };
const TIERS = { soak: ['a'] };
const holds = ({ commit }: { commit: string }) => commit === 'new';

function run(file: object = {}, more: object = {}) {
  const files = [{ path: 'a', passed: 2, failures: [], skips: [], durationMs: 1, ...file }];
  return { ...ORIGIN, tier: 'soak' as const, seed: 1, files, ...more };
}

test.each([
  ['has passed', run(), '1 | 0 | 0 | 0', true],
  ['has passed on earlier code', run({}, EARLIER), '0 | 1 | 0 | 0', false],
  ['has failed', run({ failures: ['x'] }), '0 | 0 | 1 | 0', false],
  ['has skipped a test', run({ skips: ['x'] }), '0 | 0 | 0 | 1', false],
  ['ran only in another tier', run({}, { tier: 'system' }), '0 | 0 | 0 | 1', false],
])('the record of a file that %s', (_, logged, cells, isComplete) => {
  expect(recordOf([logged, SEEDS], holds, TIERS, { faults: 6 })).toEqual({
    text: expect.stringContaining(`| soak | 1 | ${cells} |`),
    isComplete,
  });
});

test('a pass does not hide a failure on the same code', () => {
  const row = '| soak | 1 | 1 | 0 | 0 | 0 | 2 | 0 |';
  expect(recordOf([run({ failures: ['x'] }), run()], holds, TIERS).text).toContain(`${row} 1 |`);
  expect(recordOf([run({ failures: ['x'] }, EARLIER), run()], holds, TIERS).text).toContain(`${row} 0 |`);
});

test('a seed counts once, and its finding stays until it has run again', () => {
  const found = { ...SEEDS, ...EARLIER, first: 7, failed: [8, 11] };
  expect(recordOf([run(), found, SEEDS], holds, TIERS, { faults: 6 })).toEqual({
    text: expect.stringContaining('| faults | 9 | 3 | 1.5 | 8 |'),
    isComplete: false,
  });
});

test.each<Record<string, number>>([{ faults: 7 }, { faults: 6, operator: 1 }])(
  'six seeds are too few for %o',
  (wanted) => {
    expect(recordOf([run(), SEEDS], holds, TIERS, wanted).isComplete).toBe(false);
  },
);

const SUBJECT = { system: 'old', subject: 'db', platform: 'Debian', versions: ['db 1.2'], passed: 4 };
const PASS = { ...ORIGIN, ...SUBJECT, hasPassed: true };
const FAILURE = { ...PASS, hasPassed: false };

test.each([
  ['has passed', [PASS], 'Debian | db | db 1.2 | 4 passed | new', true],
  ['has passed on earlier code', [{ ...PASS, ...EARLIER }], 'Debian | db | db 1.2 | 4 passed | old', false],
  ['has failed', [PASS, FAILURE], 'Debian | db | db 1.2 | failed | new', false],
  ['was repeated', [FAILURE, PASS], 'Debian | db | db 1.2 | 4 passed, flaky | new', true],
  ['ran only on another system', [{ ...PASS, system: 'new' }], 'old | db |  | not run | ', false],
])('the record of a subject that %s', (_, runs, cells, isComplete) => {
  expect(systemsOf(runs, holds, { old: { subjects: ['db'] } })).toEqual({
    text: expect.stringContaining(`| ${cells} |`),
    isComplete,
  });
});
