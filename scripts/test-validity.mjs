// Decides which logged results still hold for the checkout, and which test files are outstanding.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CORE, memoized, TestInputs } from './test-inputs.mjs';
import { git, snapshotOf } from './test-log.mjs';
import { isAllowedSkip } from './test-results.mjs';

/**
 * @typedef {import('./test-log.mjs').LoggedRun} LoggedRun
 * @typedef {(run: LoggedRun, entry: string) => boolean} Validity whether nothing that the test or script `entry`
 *   exercises has changed since the run
 */

/**
 * What matters to every test in the files that also list this repository's packages, which a refactoring may add to.
 * @type {Map<string, (json: { packages?: Record<string, { link?: boolean }> }) => unknown>}
 */
const WITHOUT_PACKAGES = new Map();
WITHOUT_PACKAGES.set('tsconfig.json', (json) => ({ ...json, references: undefined }));
WITHOUT_PACKAGES.set('package-lock.json', ({ packages = {} }) =>
  Object.entries(packages).filter(([path, { link }]) => path.includes('node_modules/') && !link),
);
/** The core computes with these, so a proof holds only beside the same ones. */
const BELOW_CORE = /^packages\/shared\/[^/]+\/src\//;

/** @param {string} root */
export function inputsIn(root) {
  const listed = git(root, ['ls-files', '-z', '--cached', '--others', '--exclude-standard']) ?? '';
  const paths = listed.split('\0').filter((path) => path && existsSync(join(root, path)));
  return new TestInputs(paths, (path) => readFileSync(join(root, path), 'utf8'));
}

/**
 * @param {string} root the checkout, with its uncommitted changes
 * @param {readonly LoggedRun[]} runs the log, for its proofs
 * @returns {Validity}
 */
export function validityIn(root, runs) {
  const present = snapshotOf(root);
  if (present === undefined) return () => false;
  const inputs = inputsIn(root);

  /** @type {(tree: string, path: string) => boolean} */
  const listsOtherPackages = (tree, path) => {
    const rest = WITHOUT_PACKAGES.get(path);
    if (!rest) return false;
    const [before, after] = [tree, present].map((each) =>
      JSON.stringify(rest(JSON.parse(git(root, ['show', `${each}:${path}`]) ?? '{}'))),
    );
    return before === after;
  };
  /** Returns undefined if git does not have the tree any more. */
  const changesSince = memoized((tree) =>
    git(root, ['diff-tree', '-r', '-z', '--name-only', '--no-renames', tree, present])
      ?.split('\0')
      .filter(Boolean)
      .map((path) => ({ path, isPassive: listsOtherPackages(tree, path) })),
  );
  /** Identifies the core by its content, so that a proof survives a rebase and commits outside the core. */
  const coreOf = memoized(
    (tree) =>
      git(root, ['ls-tree', '-r', tree, 'packages/core', 'packages/shared'])
        ?.split('\n')
        .filter((line) => [CORE, BELOW_CORE].some((each) => each.test(line.slice(line.indexOf('\t') + 1))))
        .join('\n') ?? tree,
  );

  const proofs = runs.flatMap((run) =>
    'provenEqualTo' in run && !run.isModified ? [[coreOf(run.commit), coreOf(run.provenEqualTo)]] : [],
  );
  const alike = new Set([coreOf(present)]);
  for (const core of alike)
    for (const pair of proofs) if (pair.includes(core)) for (const each of pair) alike.add(each);
  const isProven = memoized((tree) => alike.size > 1 && alike.has(coreOf(tree)));

  /** @type {(tree: string, entry: string) => boolean} */
  const holdsSince = (tree, entry) =>
    changesSince(tree)?.every(
      ({ path, isPassive }) => !inputs.isAffected(entry, path, { isPassive, isCoreProven: isProven(tree) }),
    ) ?? false;
  return ({ trees }, entry) => trees?.every((tree) => holdsSince(tree, entry)) ?? false;
}

/**
 * Returns the state of a test file in a tier. Its last valid run counts, or else its last run.
 * @param {readonly LoggedRun[]} runs
 * @param {{ tier: string, path: string }} file
 * @param {Validity} isValid
 */
export function resultOf(runs, { tier, path }, isValid) {
  const attempts = runs.flatMap((run) => {
    if (!('tier' in run) || run.tier !== tier) return [];
    return run.files
      .filter((file) => file.path === path)
      .map((file) => ({
        ...file,
        isValid: isValid(run, path),
        hasFailed: file.failures.length > 0,
      }));
  });
  const last = attempts.findLast((each) => each.isValid) ?? attempts.at(-1);
  const usual = {
    passed: last?.passed ?? 0,
    skipped: last?.skips.length ?? 0,
    isFlaky: false,
    // A file that fails or skips its tests ends early.
    durationMs: attempts.findLast(({ hasFailed, passed }) => !hasFailed && passed > 0)?.durationMs,
  };
  if (!last) return { ...usual, state: 'not run', remark: '' };
  if (last.hasFailed) return { ...usual, state: 'failed', remark: 'failed' };
  if (!last.skips.every(isAllowedSkip))
    return { ...usual, state: 'not run', remark: 'skipped tests that must run' };
  const isFlaky = attempts.some((each) => each.hasFailed && each.isValid);
  return { ...usual, state: last.isValid ? 'passed' : 'passed on earlier code', remark: '', isFlaky };
}

/**
 * Returns the phases of a tier with only those files that have no valid pass.
 * @param {readonly import('./test-phases.mjs').Phase[]} phases
 * @param {{ tier: string, runs: readonly LoggedRun[], isValid: Validity }} log
 */
export function outstandingOf(phases, { tier, runs, isValid }) {
  return phases
    .map((phase) => {
      const files = phase.paths
        .map((path) => ({ path, ...resultOf(runs, { tier, path }, isValid) }))
        .filter(({ state }) => state !== 'passed');
      const times = files.map(({ durationMs = 0 }) => durationMs);
      const expectedMs = Math.max(...times, times.reduce((a, b) => a + b, 0) / phase.workers);
      return { ...phase, paths: files.map(({ path }) => path), files, expectedMs };
    })
    .filter(({ paths }) => paths.length > 0);
}
