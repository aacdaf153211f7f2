import { expect, test } from 'vitest';
import { filesOf, LONGEST, type TestPhase, testTiers } from '../../scripts/test-tiers.mjs';
import { PURE_PACKAGES } from './layers.ts';
import { sourceFiles } from './source-files.ts';

const { quick, system, soak, kernel } = testTiers(1);
const phases = [...quick, ...system, ...soak, ...kernel];
const sources = sourceFiles('packages', 'resource-agents', 'test');
const tests = sources.map(({ path }) => path).filter((path) => path.endsWith('.test.ts'));
const filesIn = (tier: readonly TestPhase[]) => tier.flatMap((phase) => filesOf(phase, tests));

test('every test file is in a tier', () => {
  expect(tests.length).toBeGreaterThan(300);
  expect([...new Set(filesIn(phases))].sort()).toEqual([...tests].sort());
});

test('only the seeds run twice in `npm test` and `test:system`', () => {
  const files = filesIn([...quick, ...system]);
  expect(files.filter((file, at) => files.indexOf(file) !== at)).toEqual(['test/simulation/seeds.test.ts']);
});

test('`test:soak` runs every file that skips cases without HOLDFAST_EVENTS', () => {
  const gated = sources
    .filter(({ path, text }) => tests.includes(path) && /env\.HOLDFAST_EVENTS/.test(text))
    .map(({ path }) => path);
  expect(gated).not.toEqual([]);
  expect(filesIn(soak)).toEqual(expect.arrayContaining(gated));
});

test('every path that the tiers name has test files', () => {
  const named = [...LONGEST, ...phases.flatMap(({ paths, exclude = [] }) => [...paths, ...exclude])];
  expect(named.filter((path) => !tests.some((file) => file.startsWith(path)))).toEqual([]);
});

test('only tests that change no global state share a process', () => {
  const shared = phases.filter((phase) => phase.sharesProcess).flatMap(({ paths }) => paths);
  expect(shared).not.toEqual([]);
  const pure = [
    ...PURE_PACKAGES.map((name) => `packages/${name}/`),
    'test/structure/',
    'test/conformance/scheduler/',
  ];
  expect(shared.filter((path) => !pure.includes(path))).toEqual([]);
});
