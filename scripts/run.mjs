// Entry point of the npm scripts. Installs and builds as needed, then runs on the pinned Node.js.
import { spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { packageAll } from './package.mjs';
import { buildRelease, planRelease } from './release.mjs';
import {
  buildLibraries,
  ensureBundled,
  ensureInstalled,
  PINNED_NODE,
  prepareInstalled,
  ROOT,
  runOrExit,
  say,
} from './setup.mjs';
import { buildSite } from './site/build-site.mjs';
import { beginRun } from './test-log.mjs';
import { VITEST } from './test-phases.mjs';
import { writeTestRecord } from './test-record.mjs';
import { planOutstanding, runTier } from './test-runs.mjs';
import { listTestFiles, phasesOf, SEEDS } from './test-tiers.mjs';

const DEV_PROGRAM = join(ROOT, 'packages/cli/dist/bundle/holdfast-dev.mjs');

const [command = '', ...args] = process.argv.slice(2);
/** @type {Record<string, (args: string[]) => unknown>} */
const COMMANDS = {
  start,
  test: (rest) => test('quick', rest),
  'test:system': (rest) => test('system', rest),
  'test:soak': (rest) => test('soak', rest),
  'test:kernel': (rest) => test('kernel', rest),
  'test:seeds': seeds,
  'test:traces': traces,
  'test:versions': versions,
  'test:outstanding': outstanding,
  'test:record': writeTestRecord,
  vt,
  build,
  docs: buildSite,
  package: pack,
  release,
  prepare: prepareInstalled,
  libraries,
};
const run = COMMANDS[command];
if (!run) {
  say(`unknown command ${command}; available commands: ${Object.keys(COMMANDS).join(', ')}`);
  process.exit(64);
}
await run(args);

/** @param {string[]} rest */
async function start(rest) {
  await ensureInstalled();
  ensureBundled();
  const tour = rest.includes('--tour');
  const passed = rest.filter((arg) => arg !== '--tour');
  const child = spawn(PINNED_NODE, [DEV_PROGRAM, tour ? 'tour' : 'start', ...passed], {
    cwd: ROOT,
    stdio: 'inherit',
  });
  // Forward signals so that the child can stop its daemons. A terminal already sends it Ctrl-C.
  for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])) {
    process.on(signal, () => {
      if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal);
    });
  }
  child.on('exit', (code, signal) => process.exit(code ?? (signal ? 1 : 0)));
}

async function build() {
  await ensureInstalled();
  runOrExit(PINNED_NODE, [join(ROOT, 'node_modules/typescript/bin/tsc'), '-b']);
  ensureBundled();
}

/** Builds the libraries. `npm pack` runs this first. */
async function libraries() {
  await ensureInstalled();
  buildLibraries();
}

/**
 * Builds the release packages.
 * @param {string[]} argv `--arch arm64` selects another CPU architecture
 */
async function pack(argv) {
  const [, arch, rest] = /^(?:--arch[ =](x64|arm64))?(.*)$/s.exec(argv.join(' ')) ?? [];
  if (rest) {
    say(`invalid arguments "${argv.join(' ')}": expected --arch x64 or --arch arm64`);
    process.exit(64);
  }
  await build();
  buildLibraries();
  for (const { path, usage } of packageAll(arch)) process.stdout.write(`${path}\n${usage}\n`);
}

/** @param {string[]} argv */
async function release(argv) {
  const plan = planRelease(argv);
  await build();
  buildLibraries();
  await buildRelease(plan);
}

async function seeds() {
  await ensureInstalled();
  const first = process.env.HOLDFAST_SEED ?? `${randomInt(1_000_000_000)}`;
  for (const [campaign, count] of Object.entries(SEEDS)) {
    say(`${count} seeds of ${campaign}, from ${first}`);
    const words = ['test/simulation/run-seeds.ts', campaign, '--seeds', `${count}`, '--first', first];
    const { status } = spawnSync(PINNED_NODE, ['--conditions=source', ...words], {
      cwd: ROOT,
      stdio: 'inherit',
    });
    if (status !== 0) process.exitCode = 1;
  }
}

/** @param {string[]} rest two commits, and the size of the workload */
async function traces(rest) {
  await ensureInstalled();
  runOrExit(PINNED_NODE, [join(ROOT, 'test/simulation/traces/run-traces.ts'), ...rest]);
}

/** @param {string[]} selection the names of systems and subjects */
async function versions(selection) {
  await build();
  runOrExit(PINNED_NODE, [join(ROOT, 'test/versions/run.ts'), ...selection]);
}

/**
 * @param {import('./test-tiers.mjs').Tier} tier
 * @param {string[]} selection selects test files: from all of them for `npm test`, otherwise from those of the tier
 */
async function test(tier, selection) {
  const log = beginRun();
  await build();
  if (tier === 'quick' && selection.length > 0) return runOrExit(PINNED_NODE, [VITEST, 'run', ...selection]);
  if (tier === 'quick') checkTests();
  const selected = listTestFiles(ROOT).filter(
    ({ path }) => selection.length === 0 || selection.some((part) => path.includes(part)),
  );
  const phases = phasesOf(tier, selected);
  if (phases.length === 0) {
    say(`no ${tier} test file matches "${selection.join(' ')}"`);
    process.exit(64);
  }
  if (!(await runTier(tier, phases, { log }))) process.exitCode = 1;
}

/**
 * Runs the test files that have no valid result.
 * @param {string[]} argv
 */
async function outstanding(argv) {
  const plan = planOutstanding(argv);
  if (argv.includes('--list')) return;
  for (const { tier, phases } of plan) {
    const log = beginRun();
    await build();
    if (tier === 'quick') checkTests();
    if (!(await runTier(tier, phases, { log }))) process.exitCode = 1;
  }
  if (plan.length === 0) return;
  // A skipped test, or a change during the run, leaves a file without a valid result.
  if (planOutstanding(argv).length > 0) process.exitCode = 1;
}

/**
 * Runs tests from the sources, without a build.
 * @param {string[]} rest the arguments of `vitest run`
 */
async function vt(rest) {
  if (rest.length === 0) {
    say('name the tests to run, as in: npm run vt -- packages/shared/protocol');
    process.exit(64);
  }
  await ensureInstalled();
  runOrExit(PINNED_NODE, [VITEST, 'run', ...rest]);
}

/** Checks what the build does not: other types, formatting, lint rules and unused code. Warnings do not fail it. */
function checkTests() {
  say('checking types, formatting, lint rules and unused code');
  for (const project of ['test', 'scripts'])
    runOrExit(PINNED_NODE, [join(ROOT, 'node_modules/typescript/bin/tsc'), '-p', join(ROOT, project)]);
  runOrExit(PINNED_NODE, [
    join(ROOT, 'node_modules/@biomejs/biome/bin/biome'),
    'check',
    '--diagnostic-level=error',
    ROOT,
  ]);
  runOrExit(PINNED_NODE, [join(ROOT, 'node_modules/knip/bin/knip.js'), '--no-progress']);
}
