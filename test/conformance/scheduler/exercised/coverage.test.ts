// @module-tag soak
// @module-tag recorded

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { COVERAGE_EXCEPTIONS } from './coverage-exceptions.ts';
import { formatCoverage, measureCoverage } from './coverage-table.ts';
import { unlistedNames } from './known-features.ts';

const FILE = join(import.meta.dirname, 'table.md');

describe('the list of scheduler input features', () => {
  it('includes every attribute that the policy engine reads', () => {
    expect(unlistedNames()).toEqual([]);
  });

  it('is covered by recorded cases or generated clusters, except for documented omissions', (test) => {
    const coverage = measureCoverage();
    if (coverage === undefined) return test.skip('the recorded cases are not there');
    const never = coverage.filter(({ cases, generated }) => cases + generated === 0);
    expect(never.map(({ thing }) => thing).sort()).toEqual(Object.keys(COVERAGE_EXCEPTIONS).sort());
    const text = formatCoverage(coverage);
    if (process.env['HOLDFAST_REWRITE']) writeFileSync(FILE, text);
    expect(readFileSync(FILE, 'utf8')).toBe(text);
  });
});
