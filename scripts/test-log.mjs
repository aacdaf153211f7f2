// The log of this checkout's test runs, from which `npm run test:record` writes the test record.
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT, say } from './setup.mjs';

/**
 * @typedef {{ commit: string, isModified: boolean, startedAt: string }} Origin
 * @typedef {{ path: string, passed: number, failures: string[], skips: string[] }} FileRun
 * @typedef {{ tier: import('./test-tiers.mjs').Tier, seed: number, isBroken: boolean, files: FileRun[] }} TierRun
 * @typedef {{ campaign: string, first: number, count: number, failed: number[], simulatedMs: number }} SeedRun
 * @typedef {{ system: string, subject: string, platform: string, versions: string[], passed: number,
 *   hasPassed: boolean }} VersionRun
 * @typedef {Origin & (TierRun | SeedRun | VersionRun)} LoggedRun
 */

export const LOG = process.env.HOLDFAST_TEST_LOG ?? join(ROOT, '.holdfast/test-runs.jsonl');

/**
 * Notes which code is about to be tested. The checkout may change while a long run lasts.
 * @returns {(run: TierRun | SeedRun | VersionRun) => void} appends the outcome to the log, unless this is no git checkout
 */
export function beginRun() {
  /** @type {(...args: string[]) => string} */
  const git = (...args) => spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' }).stdout?.trim() ?? '';
  const origin = {
    commit: git('rev-parse', 'HEAD'),
    isModified: git('status', '--porcelain') !== '',
    startedAt: new Date().toISOString(),
  };
  return (run) => {
    if (!origin.commit) return;
    mkdirSync(dirname(LOG), { recursive: true });
    appendFileSync(LOG, `${JSON.stringify({ ...origin, ...run })}\n`);
  };
}

/** @returns {LoggedRun[]} the logged runs, oldest first */
export function loggedRuns() {
  const lines = existsSync(LOG) ? readFileSync(LOG, 'utf8').split('\n').filter(Boolean) : [];
  const runs = lines.map((line, at) => {
    try {
      return JSON.parse(line);
    } catch {
      say(`line ${at + 1} of ${LOG} is damaged; delete it, and repeat that run`);
      return process.exit(1);
    }
  });
  return runs.sort((a, b) => a.startedAt.localeCompare(b.startedAt));
}
