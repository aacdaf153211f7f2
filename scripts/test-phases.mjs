// Runs the phases of a test tier with vitest, and collects their reports.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { PINNED_NODE, ROOT, say } from './setup.mjs';
import { sizesOf } from './test-tiers.mjs';

/**
 * @typedef {ReturnType<typeof import('./test-tiers.mjs').phasesOf>[number]} Phase
 * @typedef {{ tier: import('./test-tiers.mjs').Tier, seed: number }} Run
 * @typedef {{ results: import('./test-results.mjs').FileResult[], broken: boolean }} Outcome
 */

export const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs');

/**
 * Runs the phases in order. A background phase runs beside those that follow it.
 * @param {readonly Phase[]} phases
 * @param {Run} run
 * @returns {Promise<Outcome>} `broken` says that vitest failed, whether or not a test did
 */
export async function runPhases(phases, run) {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-test-'));
  const started = [];
  for (const [index, phase] of phases.entries()) {
    const report = join(folder, `${index}.json`);
    const log = phase.inBackground && index < phases.length - 1 ? join(folder, `${index}.log`) : undefined;
    say(`tests: ${phase.name}${log ? ' (in the background; their output follows at the end)' : ''}`);
    const outcome = runPhase(phase, { ...run, report, log });
    started.push({ outcome, log });
    if (!log) await outcome;
  }
  const outcomes = await Promise.all(started.map(({ outcome }) => outcome));
  for (const { log } of started) if (log) process.stdout.write(readFileSync(log));
  rmSync(folder, { recursive: true, force: true });
  return {
    results: outcomes.flatMap(({ results }) => results),
    broken: outcomes.some(({ broken }) => broken),
  };
}

/**
 * @param {Phase} phase
 * @param {Run & { report: string, log: string | undefined }} run with a `log`, the phase has the lowest priority
 * @returns {Promise<Outcome>}
 */
async function runPhase(phase, { tier, seed, report, log }) {
  const startedMs = performance.now();
  const output = log ? openSync(log, 'w') : 'inherit';
  const env = { ...sizesOf(tier, seed), ...process.env, ...(log && { HOLDFAST_LOWEST_PRIORITY: '1' }) };
  const child = spawn(
    PINNED_NODE,
    [
      VITEST,
      'run',
      // vitest matches a relative path as a substring, which would select other files too.
      ...phase.paths.map((file) => join(ROOT, file)),
      `--maxWorkers=${phase.workers}`,
      ...(phase.sharesProcess ? ['--no-isolate'] : []),
      ...(tier === 'soak' ? [] : ['--tagsFilter=!soak']),
      '--reporter=default',
      '--reporter=json',
      `--outputFile.json=${report}`,
    ],
    { cwd: ROOT, env, stdio: ['ignore', output, output] },
  );
  if (log && child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  const [status] = await once(child, 'exit');
  if (output !== 'inherit') closeSync(output);
  say(`tests: ${phase.name} took ${Math.round((performance.now() - startedMs) / 1000)} s`);
  if (!existsSync(report)) return { results: [], broken: true };
  return { results: JSON.parse(readFileSync(report, 'utf8')).testResults, broken: status !== 0 };
}
