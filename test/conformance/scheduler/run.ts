/**
 * Runs the scheduler cases from the command line:
 *   node --conditions=source test/conformance/scheduler/run.ts [table] [--rewrite [--even-if-worse]] [--folder NAME]
 *   ... failing LEVEL [--feature NAME] [--folder NAME]   list the cases that fail a level, by feature
 *   ... diff CASE LEVEL                                  print the differences
 *   ... show CASE                                        print the engine's output
 *   ... worse                                            list the regressions against passed.json
 *   ... changes                                          list the regressions and the improvements
 */

import { readBaseline, regressions, writeBaseline } from './baseline.ts';
import {
  CASE_DIRECTORIES,
  type CaseDirectory,
  listCases,
  readExpected,
  type SchedulerCase,
} from './case-files.ts';
import { ALL_LEVELS, differenceOf, type Level } from './levels.ts';
import { checkDirectoryCached } from './result-cache.ts';
import { type CaseResult, runCase } from './results.ts';
import { formatTable } from './table.ts';

const args = process.argv.slice(2);

function option(name: string): string | undefined {
  const at = args.indexOf(name);
  return at < 0 ? undefined : args[at + 1];
}

function collectResults(): Map<CaseDirectory, CaseResult[]> {
  const wanted = option('--folder');
  const results = new Map<CaseDirectory, CaseResult[]>();
  for (const directory of CASE_DIRECTORIES) {
    if (wanted !== undefined && !directory.includes(wanted)) continue;
    const list = checkDirectoryCached(directory);
    if (list === undefined) console.error(`${directory}: not there; set HOLDFAST_SHARED`);
    else results.set(directory, list);
  }
  return results;
}

function findCase(name: string | undefined): SchedulerCase {
  for (const directory of CASE_DIRECTORIES) {
    const found = listCases(directory)?.find((test) => test.name === name);
    if (found) return found;
  }
  throw new Error(`there is no case ${name}`);
}

function table(): void {
  const results = collectResults();
  for (const [directory, list] of results) {
    console.log(formatTable(directory, list));
    printErrors(list);
  }
  if (!args.includes('--rewrite')) return;
  const lost = [...results.values()].flatMap((list) => regressions(readBaseline(), list));
  if (lost.length > 0 && !args.includes('--even-if-worse')) {
    console.log(`not written, because these got worse:\n${lost.join('\n')}`);
    process.exitCode = 1;
  } else {
    writeBaseline(results);
  }
}

function printErrors(list: readonly CaseResult[]): void {
  const byError = new Map<string, string[]>();
  for (const { test, error } of list) {
    if (error !== undefined) byError.set(error, [...(byError.get(error) ?? []), test.name]);
  }
  for (const [error, names] of byError)
    console.log(`${names.length} thrown: ${error}\n  e.g. ${names.slice(0, 5).join(' ')}\n`);
}

function failing(level: Level): void {
  const feature = option('--feature');
  for (const [directory, list] of collectResults()) {
    const failed = list.filter(
      ({ passed, features }) =>
        !passed.includes(level) && (feature === undefined || features.includes(feature)),
    );
    console.log(`${directory}: ${failed.length} of ${list.length} fail level ${level}`);
    console.log(failed.map(({ test, error }) => (error ? `${test.name}!` : test.name)).join(' '));
    if (feature !== undefined) continue;
    for (const name of [...new Set(failed.flatMap(({ features }) => features))].sort()) {
      const some = failed.filter(({ features }) => features.includes(name));
      console.log(
        `  ${name}: ${some.length}: ${some
          .slice(0, 12)
          .map(({ test }) => test.name)
          .join(' ')}`,
      );
    }
  }
}

function diff(test: SchedulerCase, level: Level): void {
  const { missing, extra } = differenceOf(readExpected(test), runCase(test), level);
  const lines = [
    ...missing.map((fact) => ({ sign: '-', fact })),
    ...extra.map((fact) => ({ sign: '+', fact })),
  ];
  lines.sort((a, b) => (a.fact < b.fact ? -1 : a.fact > b.fact ? 1 : 0));
  for (const { sign, fact } of lines)
    console.log(
      fact
        .split('\n')
        .map((line) => `${sign} ${line}`)
        .join('\n'),
    );
}

function show(test: SchedulerCase): void {
  const { summary, scores } = runCase(test);
  console.log(summary + scores);
}

/** Prints the changes relative to `passed.json`, by level. */
function compare(): void {
  for (const [directory, list] of collectResults()) {
    for (const line of regressions(readBaseline(), list)) console.log(`worse: ${line}`);
    const before = readBaseline()[directory] ?? {};
    for (const { test, passed } of list) {
      const gained = passed.filter((level) => !before[test.name]?.includes(String(level)));
      if (gained.length > 0 && args[0] === 'changes')
        console.log(`better: ${test.name}: ${gained.join(', ')}`);
    }
  }
}

function levelOf(text: string | undefined): Level {
  const level = ALL_LEVELS.find((one) => String(one) === text);
  if (level === undefined) throw new Error(`${text} is not a level`);
  return level;
}

switch (args[0]) {
  case 'diff':
    diff(findCase(args[1]), levelOf(args[2] ?? '1'));
    break;
  case 'show':
    show(findCase(args[1]));
    break;
  case 'failing':
    failing(levelOf(args[1]));
    break;
  case 'worse':
  case 'changes':
    compare();
    break;
  default:
    table();
}
