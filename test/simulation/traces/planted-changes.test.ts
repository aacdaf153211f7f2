// @module-tag soak
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../harness/paths.ts';
import { compareTrees } from './compare-trees.ts';
import { git, type Workload, workingTree } from './trace-tree.ts';

const WORKLOAD: Workload = { seeds: 0, table: 'sample', files: ['three-nodes.test.ts'], workers: 1 };

/** Compares the checkout with a copy in which one text of the core is replaced. */
function compareWith(name: string, original: string, replacement: string) {
  const [path = name] = globSync(`packages/core/*/src/**/${name}`, { cwd: ROOT });
  const parts = readFileSync(join(ROOT, path), 'utf8').split(original);
  expect(parts, `"${original}" must occur once in ${name}`).toHaveLength(2);
  const options = { cwd: ROOT, input: parts.join(replacement), encoding: 'utf8' } as const;
  const blob = execFileSync('git', ['hash-object', '-w', '--stdin'], options).trim();
  const changed = workingTree((env) => git(['update-index', '--cacheinfo', `100644,${blob},${path}`], env));
  return compareTrees(workingTree(), changed, WORKLOAD);
}

test('a change of the timeout of an agent is shown at its first output', () => {
  const { firstStep } = compareWith('agent-metadata-cache.ts', '= 30_000', '= 30_001');
  expect(firstStep?.before).toMatch(/"operation":"meta-data".*"timeoutMs":30000/);
  expect(firstStep?.after).toMatch(/"operation":"meta-data".*"timeoutMs":30001/);
});

test('a change of one word in the log is noticed', () => {
  const { firstStep } = compareWith('running-node.ts', '`the leader is ', '`the leader was ');
  expect(firstStep?.after).toContain('the leader was');
});

test('a change that nothing reaches has equal traces, and is listed', () => {
  const { differing, unreached } = compareWith('running-node.ts', 'timers.soonest ?? null', 'null');
  expect(differing).toEqual([]);
  expect(unreached.map(({ change, text }) => `${change} ${text}`)).toEqual([
    'removed timer: timers.soonest ?? null,',
    'added timer: null,',
  ]);
});

test('an equivalent change that is reached is proven', () => {
  const comparison = compareWith('runner.ts', 'this.#last++;', 'this.#last += 1;');
  expect(comparison).toMatchObject({ differing: [], unpaired: [], unreached: [] });
  expect(comparison.compared.outputs).toBeGreaterThan(1000);
});
