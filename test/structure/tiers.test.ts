import { describe, expect, test } from 'vitest';
import { PURE_PACKAGES } from '../../scripts/packages.mjs';
import { ALLOWED_SKIPS, summarize } from '../../scripts/test-results.mjs';
import { listTestFiles, phasesOf, TIERS, type Tier } from '../../scripts/test-tiers.mjs';
import { ROOT, sourceFiles } from './source-files.ts';

const files = listTestFiles(ROOT);
const sources = sourceFiles('packages', 'resource-agents', 'test');
const tests = sources.map(({ path }) => path).filter((path) => path.endsWith('.test.ts'));
const filesIn = (tier: Tier) => phasesOf(tier, files).flatMap(({ paths }) => paths);

test('every test file is in a tier', () => {
  expect(tests.length).toBeGreaterThan(300);
  expect([...new Set(TIERS.flatMap(filesIn))].sort()).toEqual([...tests].sort());
});

test('no file runs in both `npm test` and `test:system`', () => {
  const both = [...filesIn('quick'), ...filesIn('system')];
  expect(both.filter((file, at) => both.indexOf(file) !== at)).toEqual([]);
});

test('`npm test` runs no file that needs root to create hosts', () => {
  const paths = filesIn('quick').filter((path) => path.startsWith('test/cluster/'));
  const quick = sources.filter(({ path }) => paths.includes(path));
  expect(quick.filter(({ text }) => text.includes('namespacesSkipReason')).map(({ path }) => path)).toEqual(
    [],
  );
});

test('a tier takes whole files, so a soak case needs a file of its own', () => {
  const tagged = sources.filter(
    ({ path, text }) => !/^test\/structure\/|vitest\.config/.test(path) && text.includes("'soak'"),
  );
  expect(tagged.map(({ path }) => path)).toEqual([]);
  expect(files.filter(({ tags }) => TIERS.filter((tier) => tags.includes(tier)).length > 1)).toEqual([]);
});

test('the further cases of a file are in the soak tier', () => {
  expect(filesIn('soak')).toEqual(expect.arrayContaining(tests.filter((path) => path.includes('-further.'))));
});

test('only tests that change no global state share a process', () => {
  const shared = phasesOf('quick', files).flatMap(({ sharesProcess, paths }) => (sharesProcess ? paths : []));
  expect(shared).not.toEqual([]);
  const pure = [
    ...PURE_PACKAGES.map(({ path }) => `${path}/`),
    'test/structure/',
    'test/conformance/scheduler/',
    'test/simulation/',
  ];
  expect(shared.filter((path) => !pure.some((folder) => path.startsWith(folder)))).toEqual([]);
});

test('a file that mocks a module has its own process', () => {
  const phases = TIERS.flatMap((tier) => phasesOf(tier, files));
  const shared = phases.flatMap(({ sharesProcess, paths }) => (sharesProcess ? paths : []));
  const mocking = sources.filter(({ text }) => /\bvi\.(mock|doMock)\(/.test(text)).map(({ path }) => path);
  expect(mocking).not.toEqual([]);
  expect(mocking.filter((path) => shared.includes(path))).toEqual([]);
});

describe('a skipped test', () => {
  const [allowed] = ALLOWED_SKIPS;

  test.each([
    ['fails in CI', {}, [1, 0]],
    ['is only listed outside CI', { isStrict: false }, [0, 1]],
    ['is accepted if it is on the list', { file: allowed?.file }, [0, 1]],
    ['is accepted if its recorded cases are absent', { tags: ['recorded'], hasRecordedCases: false }, [0, 1]],
    ['fails if its recorded cases are present', { tags: ['recorded'] }, [1, 0]],
    ['fails if it has not ended', { result: 'pending', file: allowed?.file }, [1, 0]],
    ['does not hide a failed setup', { status: 'failed', isStrict: false }, [1, 1]],
  ])('%s', (_name, given, counts) => {
    const usual = { root: '/', isStrict: true, hasRecordedCases: true };
    const { file, status, result, tags, ...run } = {
      ...usual,
      file: 'a.test.ts',
      status: 'passed',
      result: 'skipped',
      tags: [],
      ...given,
    };
    const assertionResults = [{ fullName: `a ${allowed?.name}`, status: result, tags, failureMessages: [] }];
    const { failures, skips } = summarize(
      [{ name: `/${file}`, status, message: '', durationMs: 1, assertionResults }],
      run,
    );
    expect([failures.length, skips.length]).toEqual(counts);
  });

  test('is allowed only in files that exist', () => {
    expect(tests).toEqual(expect.arrayContaining(ALLOWED_SKIPS.map(({ file }) => file)));
  });
});
