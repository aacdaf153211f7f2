// @module-tag system
// @module-tag recorded

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigurationDraft, canonicalStatement, parseCib } from '@holdfast/formats';
import { type Configuration, EMPTY_CONFIGURATION } from '@holdfast/model';
import { afterAll, describe, expect, test } from 'vitest';
import { RECORDED_CASES } from '../../harness/paths.ts';
import { applyPcs, type PcsCase, runPcsCase } from './run-pcs-case.ts';

const RESULTS = join(import.meta.dirname, 'results.json');
const REWRITE = process.env.HOLDFAST_REWRITE === '1';
const pathOf = (kind: string): string => join(RECORDED_CASES, 'crm-cases', `pcs-${kind}.jsonl`);
const casesOf = (kind: string): PcsCase[] =>
  readFileSync(pathOf(kind), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as PcsCase);

/** The failing command lines of each kind. */
type Results = Record<string, readonly string[]>;
const committed: Results = existsSync(RESULTS) ? (JSON.parse(readFileSync(RESULTS, 'utf8')) as Results) : {};

/** Matches read-only commands. */
const SHOWS = / config\b/;

/** Returns undefined if the case behaves as recorded, otherwise a description of the difference. */
async function outcomeOf(kind: string, each: PcsCase): Promise<string | undefined> {
  try {
    if (kind === 'exact_section') return await runPcsCase(each);
    let now = EMPTY_CONFIGURATION;
    for (const line of each.pre.filter((line) => !SHOWS.test(line))) now = await applyPcs(line, now);
    await applyPcs(each.cli, now);
    return 'accepted';
  } catch (error) {
    return kind === 'reject' ? undefined : String((error as Error).message);
  }
}

function alertsOf(configuration: Configuration): string[] {
  const objects = new ConfigurationDraft(configuration).objects();
  return objects.filter(({ kind }) => kind === 'alert').map(canonicalStatement);
}

describe.skipIf(!existsSync(pathOf('reject')))('pcs against its recorded behaviour', () => {
  const results: Record<string, string[]> = {};

  test.each(['exact_section', 'reject'])(
    '%s: no case that passed before fails',
    async (kind) => {
      const failing: string[] = [];
      const cases = casesOf(kind);
      for (const each of cases) {
        const outcome = await outcomeOf(kind, each);
        if (outcome === undefined) continue;
        failing.push(each.cli);
        if (process.env.HOLDFAST_SHOW === kind)
          console.log(`--- ${each.cli}\n      ${outcome.slice(0, 900)}`);
      }
      results[kind] = failing;
      console.log(`pcs ${kind}: ${cases.length - failing.length} of ${cases.length}`);
      const worse = REWRITE ? [] : failing.filter((each) => !committed[kind]?.includes(each));
      expect(worse).toEqual([]);
    },
    60_000,
  );

  test('the recorded session produces the recorded alerts', async () => {
    const [session] = readFileSync(pathOf('session'), 'utf8').split('\n');
    const { cli, xml } = JSON.parse(session ?? '') as { cli: string[]; xml: string };
    let now = EMPTY_CONFIGURATION;
    for (const line of cli) now = await applyPcs(line.replace(/^pcs (-- )?/, ''), now);
    expect(alertsOf(now)).toEqual(alertsOf(parseCib(xml).configuration));
    expect(alertsOf(now)).toHaveLength(3);
  });

  afterAll(() => {
    if (REWRITE) writeFileSync(RESULTS, `${JSON.stringify(results, null, 2)}\n`);
  });
});
