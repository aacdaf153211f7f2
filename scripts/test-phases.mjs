// Runs the phases of a test tier with vitest, and passes on each file's result.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PINNED_NODE, ROOT, say } from './setup.mjs';
import { sizesOf } from './test-tiers.mjs';

/**
 * @typedef {ReturnType<typeof import('./test-tiers.mjs').phasesOf>[number]} Phase
 * @typedef {{ tier: import('./test-tiers.mjs').Tier, seed: number, root: string,
 *   onFile: (result: import('./test-results.mjs').FileResult) => void }} Run
 */

export const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs');

/**
 * Runs the phases in order. A background phase runs beside those that follow it.
 * @param {readonly Phase[]} phases
 * @param {Run} run
 * @returns {Promise<boolean>} whether vitest has succeeded in each
 */
export async function runPhases(phases, run) {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-test-'));
  const started = [];
  for (const [index, phase] of phases.entries()) {
    const log = phase.inBackground && index < phases.length - 1 ? join(folder, `${index}.log`) : undefined;
    say(`tests: ${phase.name}${log ? ' (in the background; their output follows at the end)' : ''}`);
    const outcome = runPhase(phase, { ...run, log });
    started.push({ outcome, log });
    if (!log) await outcome;
  }
  const outcomes = await Promise.all(started.map(({ outcome }) => outcome));
  for (const { log } of started) if (log) process.stdout.write(readFileSync(log));
  rmSync(folder, { recursive: true, force: true });
  return outcomes.every(Boolean);
}

/**
 * @param {Phase} phase
 * @param {Run & { log: string | undefined }} run with a `log`, the phase has the lowest priority
 */
async function runPhase(phase, { tier, seed, root, onFile, log }) {
  const startedMs = performance.now();
  const output = log ? openSync(log, 'w') : 'inherit';
  const env = { ...sizesOf(tier, seed), ...process.env, ...(log && { HOLDFAST_LOWEST_PRIORITY: '1' }) };
  const child = spawn(
    PINNED_NODE,
    [
      VITEST,
      'run',
      // vitest matches a relative path as a substring, which would select other files too.
      ...phase.paths.map((file) => join(root, file)),
      `--maxWorkers=${phase.workers}`,
      ...(phase.sharesProcess ? ['--no-isolate'] : []),
      '--reporter=default',
      `--reporter=${join(ROOT, 'scripts/test-reporter.mjs')}`,
    ],
    { cwd: root, env, stdio: ['ignore', output, output, 'pipe'] },
  );
  if (log && child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  const input = /** @type {import('node:stream').Readable} */ (child.stdio[3]);
  createInterface({ input }).on('line', (line) => onFile(JSON.parse(line)));
  const [status] = await once(child, 'close');
  if (output !== 'inherit') closeSync(output);
  say(`tests: ${phase.name} took ${Math.round((performance.now() - startedMs) / 1000)} s`);
  return status === 0;
}
