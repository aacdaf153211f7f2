import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PACKAGES } from '../../scripts/packages.mjs';
import { manualPages, ROOT, sourceFiles } from './source-files.ts';

const RULES_PAGE = readFileSync(join(ROOT, 'docs/safety.md'), 'utf8');
const INVARIANTS_PAGE = readFileSync(join(ROOT, 'docs/internals/invariants.md'), 'utf8');
/** Matches `rule 7`, `rules 11, 17` and `rules 4 and 13`. */
const RULES = /\b[Rr]ules? (\d+(?:(?:, | and |, and | or | to )\d+)*)\b/g;
/** Matches invariants such as S1 and L4. */
const CHECKS = /\b([SL][1-9]\d?)\b/g;

/** Returns the rules and invariants that a text cites, spelled as on those pages: `7`, `S4`. */
function cited(text: string): string[] {
  // A comment may break the line between the word and its number.
  const flat = text.replace(/\n\s*(?:\*|\/\/)?\s*/g, ' ');
  const rules = [...flat.matchAll(RULES)].flatMap((match) => match[1]?.match(/\d+/g) ?? []);
  return [...rules, ...[...flat.matchAll(CHECKS)].map((match) => match[1] ?? '')];
}

const definedRules = () => [...RULES_PAGE.matchAll(/^\*\*(\d+)\./gm)].map(([, rule]) => rule);

test('every rule and invariant that is cited is defined', () => {
  const invariants = [...INVARIANTS_PAGE.matchAll(/^\| ([SL]\d+) \|/gm)].map(([, check]) => check);
  const defined = new Set([...definedRules(), ...invariants]);
  expect(defined.size).toBeGreaterThan(30);
  const documents = [
    'README.md',
    'ARCHITECTURE.md',
    ...manualPages().map((name) => `docs/${name}`),
    ...PACKAGES.map(({ path }) => `${path}/README.md`),
  ];
  const texts = [
    ...sourceFiles('packages', 'resource-agents', 'test').map(({ path, text }) => ({ path, text })),
    ...documents.map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') })),
  ];
  const unknown = texts.flatMap(({ path, text }) =>
    [...new Set(cited(text))].filter((number) => !defined.has(number)).map((number) => `${path}: ${number}`),
  );
  expect(unknown).toEqual([]);
});

test('docs/internals/invariants.md names an existing directory for every rule', () => {
  const rows = [...INVARIANTS_PAGE.matchAll(/^\| (\d[\d, ]*) \| .* \| `(.*)` \|$/gm)];
  expect(rows.flatMap(([, numbers = '']) => numbers.split(', ')).sort()).toEqual(definedRules().sort());
  const directories = rows.flatMap(([, , names = '']) => names.split('`, `'));
  expect(directories.filter((name) => !existsSync(join(ROOT, 'packages', name)))).toEqual([]);
});
