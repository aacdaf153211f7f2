/**
 * Runs the recovery table (test/recovery) in the simulator and prints its results.
 *
 *   node --conditions=source test/simulation/run-table.ts [PATTERN] [--sample] [--list] [--seed N] [--trace LINES]
 *
 * PATTERN selects cells, as in `stack/postgres` or `five/off,removed/idle/reboot`. `--sample` selects the covering
 * sample, and `--list` prints a line for every cell. Exits with 1 if a cell differs from expected-failures.ts.
 */
import { parseArgs } from 'node:util';
import { causesFor, expectedSymptomsOf, matches, surprisesOf } from '../recovery/expected-failures.ts';
import { ALL_RUNS, sampleRuns } from './table-runs.ts';

const { values, positionals } = parseArgs({
  options: {
    sample: { type: 'boolean', default: false },
    list: { type: 'boolean', default: false },
    seed: { type: 'string', default: '1' },
    trace: { type: 'string', default: '0' },
  },
  allowPositionals: true,
});

const [pattern = '*'] = positionals;
const cells = (values.sample ? sampleRuns() : ALL_RUNS).filter((cell) => matches(pattern, cell.name));
if (cells.length === 0) throw new Error(`no cell matches ${pattern}`);

const causes = causesFor('simulated');
const counts = { recovered: 0, explained: 0, expected: 0, surprising: 0 };
const cellsByCause = new Map(Object.keys(causes).map((cause) => [cause, 0]));
let longestMs = 0;

for (const cell of cells) {
  const { symptoms, neededOperator, longestRecoveryMs, world } = await cell.run({
    seed: Number(values.seed),
    traceLines: Number(values.trace),
  });
  const surprises = surprisesOf(cell.name, symptoms, causes);
  const passed = neededOperator ? 'explained' : 'recovered';
  const outcome = surprises.length > 0 ? 'surprising' : symptoms.size > 0 ? 'expected' : passed;
  counts[outcome]++;
  if (symptoms.size === 0) longestMs = Math.max(longestMs, longestRecoveryMs);
  const shown = expectedSymptomsOf(cell.name, causes).flatMap(({ cause, symptom }) =>
    symptoms.has(symptom) ? cause : [],
  );
  for (const cause of new Set(shown)) cellsByCause.set(cause, (cellsByCause.get(cause) ?? 0) + 1);
  if (values.trace !== '0') console.log(world.trace.lines().join('\n'));
  if (values.list || surprises.length > 0)
    console.log(`${cell.name} ${outcome} ${[...symptoms.keys()].sort().join()}`);
  if (surprises.length === 0) continue;
  for (const surprise of surprises) console.log(`  ${surprise}`);
  const script = 'node_modules/.bin/node --conditions=source test/simulation/run-table.ts';
  console.log(`  to replay it: ${script} ${cell.name} --seed ${values.seed} --trace 2000`);
}

const row = (count: number, text: string) => console.log(`${String(count).padStart(5)}  ${text}`);
row(cells.length, 'cells');
row(counts.recovered, 'passed: every service recovered');
row(counts.explained, 'passed: a service cannot safely run, and the status explains it');
row(counts.expected, 'failed as expected');
row(counts.surprising, 'differ from what is expected');
console.log(`\nThe longest recovery in a cell that passed took ${Math.ceil(longestMs / 1000)} s.\n`);
for (const [cause, count] of cellsByCause)
  if (count > 0) row(count, `${cause}: ${causes[cause]?.description}`);

// A cause whose symptoms are all races would otherwise outlast its defect.
const unseen = cells.length < ALL_RUNS.length ? [] : [...cellsByCause].filter(([, count]) => count === 0);
for (const [cause] of unseen) console.log(`No cell fails because of "${cause}" any more.`);
if (counts.surprising > 0 || unseen.length > 0) process.exitCode = 1;
