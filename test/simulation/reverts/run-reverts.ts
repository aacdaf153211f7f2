/**
 * Reverts safety fixes one at a time, in memory, and searches the operator mode of the simulator for a seed that
 * detects the revert.
 *
 *   node --conditions=source test/simulation/reverts/run-reverts.ts [--recorded] [--all-seeds] [FIX...]
 *
 * Prints the first such seed for each fix. `--recorded` tries the recorded seed first, and `--all-seeds` lists every
 * such seed. Exits with 1 if a revert is not detected within 300 seeds.
 */
import { parseArgs } from 'node:util';
import { installPatches, selectRevertedFix } from './patches.ts';
import { REVERTED_FIXES } from './reverted-fixes.ts';

const SEEDS = Array.from({ length: 300 }, (_, at) => at + 1);

const { values, positionals } = parseArgs({
  options: {
    recorded: { type: 'boolean', default: false },
    'all-seeds': { type: 'boolean', default: false },
  },
  allowPositionals: true,
});

installPatches(REVERTED_FIXES);
const { operatorSeed } = await import('../operator-seed.ts');

for (const name of positionals.length > 0 ? positionals : Object.keys(REVERTED_FIXES)) {
  const fix = REVERTED_FIXES[name];
  if (!fix) throw new Error(`there is no fix ${name}; there are: ${Object.keys(REVERTED_FIXES).join(', ')}`);
  selectRevertedFix(name);
  let isNoticed = false;
  for (const seed of values.recorded ? new Set([fix.seed, ...SEEDS]) : SEEDS) {
    const findings = operatorSeed(seed).findings.map(({ checker, message }) => `${checker}: ${message}`);
    const finding = findings.find((each) => fix.finding.test(each));
    if (finding === undefined) continue;
    console.log(`${name}: seed ${seed}: ${finding.slice(0, 160)}`);
    isNoticed = true;
    if (!values['all-seeds']) break;
  }
  if (isNoticed) continue;
  console.log(`${name}: not noticed within ${SEEDS.length} seeds`);
  process.exitCode = 1;
}
