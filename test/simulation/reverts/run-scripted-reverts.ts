/**
 * Reverts fixes one at a time, in memory, and runs the scripted test that each of them names.
 *
 *   node test/simulation/reverts/run-scripted-reverts.ts [FIX...]
 *
 * Prints the assertion that fails for each fix. Exits with 1 if a test passes although its fix is reverted.
 */
import { fileURLToPath } from 'node:url';
import { startVitest } from 'vitest/node';
import { ROOT } from '../../harness/paths.ts';
import { SCRIPTED_FIXES } from './scripted-fixes.ts';

const requested = process.argv.slice(2);
const fixes = (requested.length > 0 ? requested : Object.keys(SCRIPTED_FIXES)).map((name) => {
  const fix = SCRIPTED_FIXES[name];
  if (!fix) throw new Error(`there is no fix ${name}; there are: ${Object.keys(SCRIPTED_FIXES).join(', ')}`);
  return { name, ...fix };
});

const vitest = await startVitest(
  'test',
  [],
  {
    config: false,
    root: ROOT,
    watch: false,
    include: fixes.map(({ file }) => `packages/${file}`),
    testNamePattern: new RegExp(fixes.map(({ test }) => test.replace(/\W/g, '\\W+')).join('|')),
    setupFiles: [fileURLToPath(new URL('./revert-for-test.ts', import.meta.url))],
    // The patches apply only to the modules that Node loads itself.
    execArgv: ['--conditions=source'],
    server: { deps: { external: [/\/packages\/[^/]+\/[^/]+\/src\//] } },
    strictTags: false,
    isolate: false,
    maxWorkers: 1,
    testTimeout: 600_000,
    reporters: [{}],
  },
  { ssr: { resolve: { conditions: ['source'], externalConditions: ['source'] } } },
);
const modules = vitest.state.getTestModules();
await vitest.close();

for (const error of modules.flatMap((each) => each.errors())) console.error(error.message);
const tests = modules.flatMap((each) => [...each.children.allTests()]);
// vitest has set the exit code because its tests failed, which is the expected result here.
process.exitCode = 0;
for (const { name, test } of fixes) {
  const matches = tests.filter(({ fullName }) => fullName.replaceAll(' > ', ' ').includes(test));
  const error = matches.length === 1 ? matches[0]?.result().errors?.[0] : undefined;
  if (error?.name === 'AssertionError') {
    console.log(`${name}: fails: ${error.message.slice(0, 160)}`);
    continue;
  }
  const problem =
    matches.length === 1 ? (error?.message ?? 'the test passes') : `${matches.length} tests match`;
  console.log(`${name}: not noticed: ${problem}`);
  process.exitCode = 1;
}
