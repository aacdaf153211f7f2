// @module-tag system

import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { CHOOSERS } from '../../scripts/test-inputs.mjs';
import { beginRun, loggedRuns } from '../../scripts/test-log.mjs';
import { inputsIn, resultOf, validityIn } from '../../scripts/test-validity.mjs';
import { ROOT, sourceFiles } from './source-files.ts';

describe('in this repository', () => {
  const inputs = inputsIn(ROOT);
  const FILES = {
    postgres: 'test/cluster/databases/postgres-failures.test.ts',
    mariadb: 'test/cluster/databases/mariadb-failures.test.ts',
    examples: 'test/cluster/examples/examples-pairs.test.ts',
    pair: 'test/cluster/two-nodes/witness.test.ts',
    load: 'test/cluster/failover/lost-leader.test.ts',
    agent: 'resource-agents/test/fence-dev.test.ts',
    consensus: 'packages/core/consensus/test/scripts.test.ts',
    store: 'packages/adapters/store/test/store-damage.test.ts',
    reverts: 'test/simulation/reverts/reverts.test.ts',
  };
  const CLUSTERS = 'postgres mariadb examples pair load';

  test.each([
    ['resource-agents/ocf/postgres/main.ts', 'postgres examples'],
    ['resource-agents/ocf/mariadb/quick.sh', 'mariadb examples'],
    ['resource-agents/fence/fence-dev/main.ts', `${CLUSTERS} agent reverts`],
    ['packages/adapters/store/src/deleted.ts', `${CLUSTERS} agent store reverts`],
    ['packages/core/consensus/src/index.ts', `${CLUSTERS} consensus reverts`],
    ['packages/core/consensus/testdata/new.txt', 'consensus reverts'],
    ['test/harness/namespaces/machine.ts', 'postgres mariadb pair'],
    ['test/cluster/two-nodes/suite.ts', 'pair'],
    ['docs/two-machines.md', 'pair'],
    ['docs/known-issues.md', ''],
    ['test/harness/timing.ts', Object.keys(FILES).join(' ')],
    ['a-file-that-no-rule-knows', Object.keys(FILES).join(' ')],
  ])('a change to %s affects: %s', (path, expected) => {
    const affected = Object.entries(FILES).filter(([, entry]) => inputs.isAffected(entry, path));
    expect(affected.map(([name]) => name).join(' ')).toBe(expected);
  });

  test('equal traces keep the results that depend neither on speed nor on the sources of the core', () => {
    const affected = Object.entries(FILES).filter(([, entry]) =>
      inputs.isAffected(entry, 'packages/core/consensus/src/index.ts', { isCoreProven: true }),
    );
    expect(affected.map(([name]) => name).join(' ')).toBe('load consensus reverts');
  });

  test('an agent that the product chooses by itself counts', () => {
    const entry = 'test/cluster/two-nodes/availability.test.ts';
    expect(inputs.isAffected(entry, 'resource-agents/ocf/addresses/main.ts')).toBe(true);
  });

  test('every source that chooses an agent is known', () => {
    const choosing = sourceFiles('packages')
      .filter(({ path }) => path.includes('/src/') && !path.startsWith('packages/testing/'))
      .filter(({ text }) => /provider: 'holdfast'|`primitive .* ocf:holdfast:/.test(text))
      .map(({ path }) => path)
      .filter((path) => !Object.keys(CHOOSERS).some((known) => path.startsWith(known)));
    // These repeat the type of a configured resource.
    expect(choosing).toEqual([
      'packages/core/operations/src/address-restore.ts',
      'packages/shared/replication/src/inspectable-databases.ts',
    ]);
  });
});

describe('in the history of a checkout', () => {
  const TESTS = ['test/cluster/a.test.ts', 'test/cluster/b.test.ts', 'packages/core/node/test/c.test.ts'];
  const [A = '', B = '', UNIT = ''] = TESTS;
  const CORE = 'packages/core/node/src/index.ts';
  const AGENT = 'resource-agents/ocf/one/main.ts';
  let root: string;
  let log: string;

  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], {
      cwd: root,
      encoding: 'utf8',
    }).trim();

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }

  function commit(files: Record<string, string>): string {
    for (const [path, text] of Object.entries(files)) write(path, text);
    git('add', '--all');
    git('commit', '--quiet', '--no-verify', '--message=change');
    return git('rev-parse', 'HEAD');
  }

  function logResults(paths = TESTS, failures: string[] = [], append = beginRun({ root, log })): void {
    const files = paths.map((path) => ({ path, passed: 1, failures, skips: [], durationMs: 1 }));
    append({ tier: 'system', seed: 1, files });
  }

  function prove(provenEqualTo: string, commit: string): void {
    appendFileSync(log, `${JSON.stringify({ commit, isModified: false, startedAt: '', provenEqualTo })}\n`);
  }

  function outstanding(): string[] {
    const runs = loggedRuns(log);
    const isValid = validityIn(root, runs);
    return TESTS.filter((path) => resultOf(runs, { tier: 'system', path }, isValid).state !== 'passed');
  }

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'holdfast-selection-'));
    log = join(root, '.git/runs.jsonl');
    git('init', '--quiet');
    commit({
      [A]: "load('primitive a ocf:holdfast:one', 'docs/api.md');",
      [B]: "load('primitive b ocf:holdfast:two');",
      [UNIT]: '',
      [CORE]: '1',
      [AGENT]: '1',
      'resource-agents/ocf/two/main.ts': '1',
      'packages/shared/model/src/index.ts': '1',
      'docs/api.md': '1',
      'package-lock.json': '{}',
    });
    logResults();
    return () => rmSync(root, { recursive: true });
  });

  test('an uncommitted change voids a result, and a result on it outlasts the commit', () => {
    expect(outstanding()).toEqual([]);
    write('resource-agents/ocf/one/new.ts', '1');
    expect(outstanding()).toEqual([A]);
    logResults([A]);
    commit({});
    expect(outstanding()).toEqual([]);
  });

  test('a page matters only to the test that names it, also when it is deleted', () => {
    commit({ 'docs/index.md': '1' });
    expect(outstanding()).toEqual([]);
    rmSync(join(root, 'docs/api.md'));
    expect(outstanding()).toEqual([A]);
  });

  test('a failure after a pass counts', () => {
    logResults([B], ['failed']);
    expect(outstanding()).toEqual([B]);
  });

  test('a result does not count if its inputs were different for a part of the run', () => {
    commit({ [AGENT]: '2' });
    const append = beginRun({ root, log, snapshotIntervalMs: 0 });
    write(AGENT, '3');
    logResults(TESTS, [], append);
    write(AGENT, '2');
    expect(outstanding()).toEqual([A]);
  });

  test('only an unbroken chain of proofs carries results over changes to the core', () => {
    const first = git('rev-parse', 'HEAD');
    const second = commit({ [CORE]: '2' });
    const third = commit({ 'docs/index.md': '1' });
    const fourth = commit({ [CORE]: '3' });
    prove(third, fourth);
    expect(outstanding()).toEqual(TESTS);
    prove(first, second);
    expect(outstanding()).toEqual([UNIT]);
    write(CORE, '4');
    expect(outstanding()).toEqual(TESTS);
  });

  test('a proof excuses nothing outside the core', () => {
    prove(git('rev-parse', 'HEAD'), commit({ [CORE]: '2', [AGENT]: '2' }));
    expect(outstanding()).toEqual([A, UNIT]);
  });

  test('the lock file voids all results for a new dependency, but not for a new package of the core', () => {
    const lock = (packages: object) => ({ 'package-lock.json': JSON.stringify({ packages }) });
    const own = { 'packages/core/new': {}, 'node_modules/@holdfast/new': { link: true } };
    prove(git('rev-parse', 'HEAD'), commit({ ...lock(own), 'packages/core/new/package.json': '{}' }));
    expect(outstanding()).toEqual([]);
    commit(lock({ ...own, 'node_modules/level': { version: '1' } }));
    expect(outstanding()).toEqual(TESTS);
  });

  test('an interrupted run keeps the files that have passed, but none with an error outside its tests', () => {
    const testOf = (body: string) => `import { test } from 'vitest';\ntest('a', async () => { ${body} });\n`;
    const wait = 'await new Promise((resolve) => setTimeout(resolve, 500));';
    symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
    // Without a cache, vitest begins with the largest file.
    commit({
      'vitest.config.mjs': 'export default { test: { cache: false } };',
      [A]: testOf(' '.repeat(400)),
      [B]: testOf(`Promise.reject(new Error('late')); ${wait}${' '.repeat(200)}`),
      [UNIT]: testOf(`${wait} process.kill(process.ppid, 'SIGKILL'); process.kill(process.pid, 'SIGKILL');`),
    });
    const script = `import { beginRun } from './scripts/test-log.mjs';
      import { runTier } from './scripts/test-runs.mjs';
      const [root, log, ...paths] = process.argv.slice(1);
      console.log(await runTier('system', [{ name: 'all', paths, workers: 1 }], { root, log: beginRun({ root, log }) }));`;
    const args = ['--input-type=module', '-e', script, root, log, ...TESTS];
    expect(execFileSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8', stdio: 'pipe' })).toMatch(
      /2 passed, 1 failed, 0 skipped\nfalse\n$/,
    );
    expect(outstanding()).toEqual([B, UNIT]);
  });
});
