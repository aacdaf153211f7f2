import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CaseDirectory } from './case-files.ts';
import type { Level } from './levels.ts';
import type { CaseResult } from './results.ts';
import { formatTable } from './table.ts';

/** The comparison levels that each case passes, as digits (`1236`), by directory and case name. */
export type Baseline = Partial<Record<CaseDirectory, Record<string, string>>>;

const baselinePath = join(import.meta.dirname, 'passed.json');
const tablePath = join(import.meta.dirname, 'table.md');

export function readBaseline(): Baseline {
  return existsSync(baselinePath) ? (JSON.parse(readFileSync(baselinePath, 'utf8')) as Baseline) : {};
}

/** Writes `passed.json` and `table.md`. Directories not in `results` keep their baseline entries. */
export function writeBaseline(results: ReadonlyMap<CaseDirectory, readonly CaseResult[]>): void {
  const baseline = readBaseline();
  for (const [directory, list] of results) {
    baseline[directory] = Object.fromEntries(list.map(({ test, passed }) => [test.name, passed.join('')]));
  }
  writeFileSync(baselinePath, `${JSON.stringify(baseline, undefined, 1)}\n`);
  const tables = [...results].map(([directory, list]) => formatTable(directory, list));
  writeFileSync(tablePath, `# Conformance of the scheduler\n\n${tables.join('\n')}`);
}

/** Returns the cases that fail a level that they pass in the baseline. */
export function regressions(baseline: Baseline, results: readonly CaseResult[]): string[] {
  return results.flatMap(({ test, passed, error }) => {
    const before = [...(baseline[test.directory]?.[test.name] ?? '')].map((digit) => Number(digit) as Level);
    const lost = before.filter((level) => !passed.includes(level));
    const reason = error === undefined ? '' : ` (${error.split('\n')[0]})`;
    return lost.length === 0 ? [] : [`${test.name}: level ${lost.join(', ')}${reason}`];
  });
}
