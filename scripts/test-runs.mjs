// Runs a tier or its outstanding files, and logs the result of each file as it ends.
import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { ROOT, say } from './setup.mjs';
import { loggedRuns } from './test-log.mjs';
import { runPhases } from './test-phases.mjs';
import { summarize } from './test-results.mjs';
import { listTestFiles, phasesOf, TIERS } from './test-tiers.mjs';
import { outstandingOf, validityIn } from './test-validity.mjs';

/** @typedef {import('./test-tiers.mjs').Tier} Tier */

/**
 * @param {Tier} tier
 * @param {readonly import('./test-phases.mjs').Phase[]} phases
 * @param {{ log: (run: import('./test-log.mjs').TierRun) => void, root?: string }} options
 * @returns {Promise<boolean>} whether all files have passed
 */
export async function runTier(tier, phases, { log, root = ROOT }) {
  const seed = Number(process.env.HOLDFAST_SEED ?? randomInt(1_000_000));
  if (tier === 'soak') say(`the seed is ${seed}; set HOLDFAST_SEED=${seed} to repeat this run`);
  const rules = {
    root,
    isStrict: process.env.HOLDFAST_STRICT_SKIPS === '1',
    hasRecordedCases: existsSync(
      resolve(root, process.env.HOLDFAST_SHARED ?? '../shared', 'scheduler-cases'),
    ),
  };
  /** @type {Map<string, import('./test-results.mjs').FileResult>} */
  const results = new Map();
  /** @param {import('./test-results.mjs').FileResult} result */
  const onFile = (result) => {
    const path = relative(root, result.name);
    results.set(path, result);
    log({ tier, seed, files: [{ path, durationMs: result.durationMs, ...summarize([result], rules) }] });
  };
  const hasSucceeded = await runPhases(phases, { tier, seed, root, onFile });
  const { passed, failures, skips } = summarize([...results.values()], rules);
  const unfinished = phases.flatMap(({ paths }) => paths).filter((path) => !results.has(path));
  // Skips and failures are repeated at the end so that they survive truncation of the output to its last lines.
  for (const line of skips) say(`skipped: ${line}`);
  for (const line of failures) say(`failed: ${line}`);
  if (unfinished.length > 0)
    say(`failed: ${unfinished.length} files have no result, such as ${unfinished[0]}`);
  else if (!hasSucceeded && failures.length === 0) say('failed: vitest reported an error outside the tests');
  process.stdout.write(`${passed} passed, ${failures.length} failed, ${skips.length} skipped\n`);
  return hasSucceeded && failures.length + unfinished.length === 0;
}

/**
 * Prints how many files of each tier are outstanding, and returns their phases.
 * @param {readonly string[]} argv the names of tiers, and `--list` to print each file
 */
export function planOutstanding(argv) {
  const names = argv.filter((word) => word !== '--list');
  const unknown = names.find((name) => !TIERS.some((tier) => tier === name));
  if (unknown !== undefined) {
    say(`invalid argument "${unknown}": expected --list or any of ${TIERS.join(', ')}`);
    process.exit(64);
  }
  const [runs, testFiles] = [loggedRuns(), listTestFiles(ROOT)];
  const isValid = validityIn(ROOT, runs);
  const plan = TIERS.filter((tier) => names.length === 0 || names.includes(tier)).map((tier) => {
    const all = phasesOf(tier, testFiles);
    const count = all.flatMap(({ paths }) => paths).length;
    return { tier, count, phases: outstandingOf(all, { tier, runs, isValid }) };
  });
  /** @type {(line: string) => unknown} */
  const print = (line) => process.stdout.write(`${line}\n`);
  if (argv.includes('--list'))
    for (const { tier, phases } of plan)
      for (const { path, state, durationMs } of phases.flatMap(({ files }) => files)) {
        const time = durationMs === undefined ? '?' : Math.ceil(durationMs / 1000);
        print(`${tier.padEnd(6)} ${`${time} s`.padStart(6)}  ${path} (${state})`);
      }
  for (const { tier, count, phases } of plan) {
    const files = phases.flatMap((phase) => phase.files);
    const minutes = Math.ceil(phases.reduce((sum, { expectedMs }) => sum + expectedMs, 0) / 60_000);
    const untimed = files.filter(({ durationMs }) => durationMs === undefined).length;
    const time = untimed < files.length ? `; about ${minutes} min` : '';
    const rest = untimed > 0 ? `; ${untimed} have no logged duration` : '';
    print(`${tier}: ${files.length} of ${count} files are outstanding${time}${rest}`);
  }
  return plan.filter(({ phases }) => phases.length > 0);
}
