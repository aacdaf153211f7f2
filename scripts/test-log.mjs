// The log of this checkout's test runs, which `npm run test:outstanding` and `npm run test:record` read.
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { ROOT, say } from './setup.mjs';

/**
 * @typedef {{ commit: string, isModified: boolean, startedAt: string, trees?: string[] }} Origin `trees` has each
 *   state that the checkout had during the run, as a tree of git
 * @typedef {{ path: string, passed: number, failures: string[], skips: string[], durationMs: number }} FileRun
 * @typedef {{ tier: import('./test-tiers.mjs').Tier, seed: number, files: FileRun[] }} TierRun
 * @typedef {{ campaign: string, first: number, count: number, failed: number[], simulatedMs: number }} SeedRun
 * @typedef {{ system: string, subject: string, platform: string, versions: string[], passed: number,
 *   hasPassed: boolean }} VersionRun
 * @typedef {{ provenEqualTo: string }} Proof the core behaves alike in that commit and in the commit of the origin
 * @typedef {Origin & (TierRun | SeedRun | VersionRun | Proof)} LoggedRun
 */

export const LOG = process.env.HOLDFAST_TEST_LOG ?? join(ROOT, '.holdfast/test-runs.jsonl');
/** A snapshot takes longer than most test files. */
const SNAPSHOT_INTERVAL_MS = 5000;

/**
 * Returns the output of git, or undefined if it fails.
 * @type {(cwd: string, args: string[], env?: NodeJS.ProcessEnv) => string | undefined}
 */
export function git(cwd, args, env = process.env) {
  const { status, stdout } = spawnSync('git', args, { cwd, env, encoding: 'utf8', maxBuffer: 2 ** 28 });
  return status === 0 ? stdout.trim() : undefined;
}

/**
 * Stores the checkout with its uncommitted changes as a tree of git, and returns that tree's name.
 * @param {string} root
 */
export function snapshotOf(root) {
  const index = git(root, ['rev-parse', '--git-path', 'index']);
  if (index === undefined || !existsSync(resolve(root, index))) return undefined;
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-index-'));
  const env = { ...process.env, GIT_INDEX_FILE: join(folder, 'index') };
  // git compares the time of the index with those of the files to decide which it must read.
  cpSync(resolve(root, index), env.GIT_INDEX_FILE, { preserveTimestamps: true });
  const tree = git(root, ['add', '--all'], env) === undefined ? undefined : git(root, ['write-tree'], env);
  rmSync(folder, { recursive: true });
  return tree;
}

/**
 * Notes which code is about to be tested. The checkout may change while a long run lasts.
 * @returns {(run: TierRun | SeedRun | VersionRun | Proof) => void} appends an outcome to the log, unless this is no git
 *   checkout
 */
export function beginRun({ root = ROOT, log = LOG, snapshotIntervalMs = SNAPSHOT_INTERVAL_MS } = {}) {
  const commit = git(root, ['rev-parse', 'HEAD']);
  const isModified = git(root, ['status', '--porcelain']) !== '';
  const startedAt = new Date().toISOString();
  const snapshot = () => snapshotOf(root) ?? 'an unknown tree';
  const trees = new Set([snapshot()]);
  let snapshotMs = performance.now();
  return (run) => {
    if (!commit) return;
    if (performance.now() - snapshotMs >= snapshotIntervalMs) {
      trees.add(snapshot());
      snapshotMs = performance.now();
    }
    mkdirSync(dirname(log), { recursive: true });
    appendFileSync(log, `${JSON.stringify({ commit, isModified, startedAt, trees: [...trees], ...run })}\n`);
  };
}

/** @returns {LoggedRun[]} the logged runs, oldest first */
export function loggedRuns(log = LOG) {
  const lines = existsSync(log) ? readFileSync(log, 'utf8').split('\n').filter(Boolean) : [];
  const runs = lines.map((line, at) => {
    try {
      return JSON.parse(line);
    } catch {
      say(`line ${at + 1} of ${log} is damaged; delete it, and repeat that run`);
      return process.exit(1);
    }
  });
  return runs.sort((a, b) => a.startedAt.localeCompare(b.startedAt));
}
