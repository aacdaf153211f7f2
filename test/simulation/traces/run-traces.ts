/**
 * Implements `npm run test:traces -- OLD [NEW] [--seeds N] [--whole-table] [--only FILE]... [--workers N]`.
 * NEW defaults to the files of the checkout. Exits with 0 if the cores of both are proven to behave alike.
 */
import { appendFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { LOG } from '../../../scripts/test-log.mjs';
import { compareTrees } from './compare-trees.ts';
import { git, workingTree } from './trace-tree.ts';

const DEFAULT_SEEDS = 4;
/** An output is shown from a little before its first difference. Characters. */
const SHOWN = { before: 120, after: 240 };

const { values, positionals } = parseArgs({
  options: {
    seeds: { type: 'string', default: `${DEFAULT_SEEDS}` },
    'whole-table': { type: 'boolean', default: false },
    only: { type: 'string', multiple: true, default: [] },
    workers: { type: 'string', default: `${availableParallelism()}` },
  },
  allowPositionals: true,
});
const [oldName, newName] = positionals;
const [seeds, workers] = [Number(values.seeds), Number(values.workers)];
if (oldName === undefined || positionals.length > 2 || !(seeds >= 0 && workers >= 1)) {
  console.error(
    'usage: npm run test:traces -- OLD [NEW] [--seeds N] [--whole-table] [--only FILE] [--workers N]',
  );
  process.exit(64);
}

const idOf = (name: string, kind: string) => git(['rev-parse', '--verify', `${name}^{${kind}}`]).trim();
const [oldCommit, newCommit] = [idOf(oldName, 'commit'), idOf(newName ?? 'HEAD', 'commit')];
const newTree = newName === undefined ? workingTree() : idOf(newCommit, 'tree');
const table = values['whole-table'] ? 'whole' : 'sample';
const { compared, differing, unpaired, firstStep, unreached } = compareTrees(
  idOf(oldCommit, 'tree'),
  newTree,
  {
    seeds,
    table,
    files: values.only,
    workers,
  },
);

for (const title of differing.slice(0, 20)) console.log(`differs: ${title}`);
if (firstStep) {
  const { unit, index, before, after } = firstStep;
  const at = after.split('').findIndex((character, offset) => character !== before[offset]);
  const shown = (step: string) =>
    at <= 2 * SHOWN.before
      ? step.slice(0, at + SHOWN.after) || 'nothing'
      : `${step.slice(0, SHOWN.before)} ... ${step.slice(at - SHOWN.before, at + SHOWN.after)}`;
  console.log(`\nOutput ${index + 1} of "${unit}":\n  old: ${shown(before)}\n  new: ${shown(after)}\n`);
}
for (const title of unpaired) console.log(`only in one commit: ${title}`);
for (const { change, path, line, text } of unreached)
  console.log(`${change}, not reached: ${path}:${line}: ${text}`);
console.log(
  `${differing.length} of ${compared.units} traces differ (${compared.outputs} outputs). ` +
    `${unpaired.length} are in only one commit. ${unreached.length} changed lines were not reached.`,
);

const isEqual = compared.units > 0 && differing.length + unpaired.length + unreached.length === 0;
const isWhole = values.only.length === 0 && seeds >= DEFAULT_SEEDS;
if (!isWhole) console.log('Only a part of the workload ran.');
if (git(['diff', '--name-only', oldCommit, newTree, '--', 'packages/shared/*/src/*']) !== '')
  console.log('The changes in packages/shared are outside the proof.');
console.log(`The refactoring of packages/core is ${isEqual && isWhole ? 'proven' : 'not proven'}.`);
process.exitCode = isEqual && isWhole ? 0 : 1;
const startedAt = new Date().toISOString();
const proof = { commit: newCommit, isModified: false, startedAt, provenEqualTo: oldCommit };
if (isEqual && isWhole && newTree === idOf(newCommit, 'tree'))
  appendFileSync(LOG, `${JSON.stringify(proof)}\n`);
