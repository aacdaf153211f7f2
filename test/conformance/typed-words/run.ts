/**
 * Runs generated lines through the installed crmsh and through Holdfast, and compares the results:
 *   node --conditions=source test/conformance/typed-words/run.ts [--seed FIRST] [--count N] [--family NAME,...]
 * Prints each unintentional difference and the pass rate by kind. `--parsed COUNT` compares only the parsers on single
 * statements, at thousands in a few seconds. `--shown FOLDER` compares the statements printed for the CIBs in a
 * directory. `--lines FILE` runs the lines of a file in one family instead of generated ones; blank lines separate its
 * sessions.
 */
import { readFileSync } from 'node:fs';
import { RandomChoices } from '../scheduler/fuzz/random.ts';
import { Comparison } from './compare-lines.ts';
import { differentShown } from './compare-shown.ts';
import { differentStatements } from './compare-statements.ts';
import {
  FAMILIES,
  type Family,
  type FamilyOfLines,
  generateLines,
  type InvocationMode,
} from './generate-lines.ts';
import { mutatedStatements } from './mutate-statements.ts';
import type { TypedLine } from './typed-line.ts';

const args = process.argv.slice(2);

function option(name: string, fallback: string): string {
  const at = args.indexOf(name);
  return at < 0 ? fallback : (args[at + 1] ?? fallback);
}

const first = Number(option('--seed', '1'));
const count = Number(option('--count', '10'));
const families = (Object.keys(FAMILIES) as Family[]).filter((each) =>
  option('--family', each).split(',').includes(each),
);

const parsed = Number(option('--parsed', '0'));
if (parsed > 0) {
  const different = differentStatements(mutatedStatements(new RandomChoices(first), parsed));
  for (const { line, ours = 'refused', theirs = 'refused' } of different)
    console.log([`--- ${line}`, `here:  ${ours}`, `there: ${theirs}`].join('\n    '));
  console.log(`${parsed - different.length} of ${parsed} statements`);
  process.exit();
}

const directory = option('--shown', '');
if (directory !== '') {
  const { objects, different } = differentShown(directory);
  for (const { file, theirs } of different) console.log(`--- ${file}\n    ${theirs}`);
  console.log(`${objects - different.length} of ${objects} objects`);
  process.exit();
}

const comparisons = new Map<InvocationMode, Comparison>();
function comparisonOf(family: Family): Comparison {
  const { through = 'shell' }: FamilyOfLines = FAMILIES[family];
  const found = comparisons.get(through) ?? new Comparison(through);
  comparisons.set(through, found);
  return found;
}

/** Matches queries, whose output is compared instead of the resulting CIB. */
const QUERY = /^(crm )?(configure )?(show|get-property)\b| show\b/;

/** Returns the sessions of a family, each with its seed or its position in the `--lines` file. */
function sessionsOf(family: Family): readonly (readonly [number, readonly TypedLine[]])[] {
  const typed = option('--lines', '');
  if (typed === '')
    return Array.from({ length: count }, (_, at) => [first + at, generateLines(first + at, family)]);
  const parts = readFileSync(typed, 'utf8')
    .trim()
    .split(/\n\s*\n/);
  const { inRow, isQuestion }: FamilyOfLines = FAMILIES[family];
  const sessions = inRow === 1 ? parts.flatMap((part) => part.split('\n')) : parts;
  return sessions.map((part, at) => [
    at + 1,
    part
      .split('\n')
      .filter((line) => line.trim() !== '')
      .map((line) => ({
        kind: line.split(' ')[0] ?? '',
        line,
        ...(isQuestion || QUERY.test(line) ? { isQuestion: true } : {}),
      })),
  ]);
}

const counts = new Map<string, { right: number; onPurpose: number; all: number }>();
try {
  for (const family of families)
    for (const [seed, lines] of sessionsOf(family))
      for await (const { kind, line, difference, isOnPurpose } of comparisonOf(family).compare(
        lines,
        family,
      )) {
        const name = `${family} ${kind}`;
        const counted = counts.get(name) ?? { right: 0, onPurpose: 0, all: 0 };
        counts.set(name, counted);
        counted.all += 1;
        if (difference === undefined) counted.right += 1;
        else if (isOnPurpose) counted.onPurpose += 1;
        else
          console.log([`--- ${seed} ${name}: ${difference[0]}`, line, ...difference.slice(1)].join('\n    '));
      }
} finally {
  for (const each of comparisons.values()) await each.close();
}
for (const [name, { right, onPurpose, all }] of [...counts].sort()) {
  const share = `${((100 * (right + onPurpose)) / all).toFixed(1)} %`;
  console.log(
    name.padEnd(30) + `${right} of ${all}`.padEnd(15) + `on purpose ${onPurpose}`.padEnd(15) + share,
  );
}
