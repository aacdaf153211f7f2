// Entry point of the npm scripts. Installs and builds as needed, then runs on the pinned Node.js.
import { spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { packageAll } from './package.mjs';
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
import { filesOf, testTiers } from './test-tiers.mjs';

const DEV_PROGRAM = join(ROOT, 'packages/cli/dist/bundle/holdfast-dev.mjs');

const [command, ...args] = process.argv.slice(2);
const COMMANDS = {
  start,
  test: (rest) => test('quick', rest),
  'test:system': (rest) => test('system', rest),
  'test:soak': (rest) => test('soak', rest),
  'test:kernel': (rest) => test('kernel', rest),
  build,
  package: pack,
  prepare: prepareInstalled,
  libraries,
};
const run = COMMANDS[command];
if (!run) {
  say(`unknown command ${command}; available commands: ${Object.keys(COMMANDS).join(', ')}`);
  process.exit(64);
}
await run(args);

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
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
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

/** Builds the release packages. `--arch arm64` selects another CPU architecture. */
async function pack(argv) {
  const [, arch, rest] = /^(?:--arch[ =](x64|arm64))?(.*)$/s.exec(argv.join(' '));
  if (rest) {
    say(`invalid arguments "${argv.join(' ')}": expected --arch x64 or --arch arm64`);
    process.exit(64);
  }
  await build();
  buildLibraries();
  packageAll(arch);
}

/** Runs a tier. Arguments select test files: from all of them for `npm test`, otherwise from those of the tier. */
async function test(tier, selection) {
  await build();
  if (tier === 'quick' && selection.length > 0)
    return runOrExit(PINNED_NODE, [vitest(), 'run', ...selection]);
  if (tier === 'quick') checkTests();
  const seed = Number(process.env.HOLDFAST_SEED ?? randomInt(1_000_000));
  const selected = testFiles().filter(
    (file) => selection.length === 0 || selection.some((part) => file.includes(part)),
  );
  const phases = testTiers(seed)[tier].filter((phase) => filesOf(phase, selected).length > 0);
  if (phases.length === 0) {
    say(`no ${tier} test file matches "${selection.join(' ')}"`);
    process.exit(64);
  }
  if (tier === 'soak') say(`the seed is ${seed}; set HOLDFAST_SEED=${seed} to repeat this run`);
  const totals = { passed: 0, failed: 0, skipped: 0, failures: [] };
  let broken = false;
  const reports = mkdtempSync(join(tmpdir(), 'holdfast-test-'));
  for (const [index, phase] of phases.entries()) {
    say(`tests: ${phase.name}`);
    const startedMs = performance.now();
    const report = join(reports, `${index}.json`);
    const result = spawnSync(
      PINNED_NODE,
      [
        vitest(),
        'run',
        // vitest matches a relative path as a substring, which would select other files too.
        ...filesOf(phase, selected).map((file) => join(ROOT, file)),
        `--maxWorkers=${phase.workers}`,
        ...(phase.sharesProcess ? ['--no-isolate'] : []),
        '--reporter=default',
        '--reporter=json',
        `--outputFile.json=${report}`,
      ],
      { cwd: ROOT, env: { ...phase.env, ...process.env }, stdio: ['ignore', 'inherit', 'inherit'] },
    );
    broken ||= result.status !== 0;
    addTotals(totals, report, phase.name);
    say(`tests: ${phase.name} took ${Math.round((performance.now() - startedMs) / 1000)} s`);
  }
  rmSync(reports, { recursive: true, force: true });
  // Failures are repeated at the end so that they survive truncation of the output to its last lines.
  for (const line of totals.failures) say(`failed: ${line}`);
  process.stdout.write(`${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped\n`);
  process.exit(broken || totals.failed > 0 ? 1 : 0);
}

/** Type-checks the tests and checks formatting and lint rules. Errors fail the run; warnings do not. */
function checkTests() {
  say('checking the test types, formatting and lint rules');
  runOrExit(PINNED_NODE, [join(ROOT, 'node_modules/typescript/bin/tsc'), '-p', join(ROOT, 'test')]);
  runOrExit(PINNED_NODE, [
    join(ROOT, 'node_modules/@biomejs/biome/bin/biome'),
    'check',
    '--diagnostic-level=error',
    ROOT,
  ]);
}

function testFiles() {
  const packages = readdirSync(join(ROOT, 'packages')).map((name) => `packages/${name}/test`);
  return [...packages, 'resource-agents/test', 'test']
    .filter((directory) => existsSync(join(ROOT, directory)))
    .flatMap((directory) =>
      readdirSync(join(ROOT, directory), { recursive: true }).map((file) => join(directory, file)),
    )
    .filter((file) => file.endsWith('.test.ts'));
}

function vitest() {
  return join(ROOT, 'node_modules/vitest/vitest.mjs');
}

function addTotals(totals, report, phase) {
  try {
    const numbers = JSON.parse(readFileSync(report, 'utf8'));
    totals.passed += numbers.numPassedTests;
    totals.failed += numbers.numFailedTests;
    totals.skipped += numbers.numPendingTests + numbers.numTodoTests;
    for (const { name, status, message, assertionResults } of numbers.testResults) {
      const file = relative(ROOT, name);
      for (const { fullName, failureMessages } of assertionResults) {
        if (failureMessages.length === 0) continue;
        const [problem] = failureMessages.at(-1).split('\n', 1);
        totals.failures.push(`${file}: ${fullName}: ${problem.slice(0, 300)}`);
      }
      // A test file that fails to load or set up reports a file-level message.
      if (status === 'failed' && message)
        totals.failures.push(`${file}: ${message.split('\n', 1)[0].slice(0, 300)}`);
    }
  } catch {
    say(`the ${phase} tests produced no report`);
    totals.failed += 1;
  }
}
