import { haveCases, loadCases } from '../crm-syntax/cases.ts';
import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import { generateStatement, STATEMENT_KINDS } from './generate-statement.ts';

const RECORDED = ['accept', 'exact', 'checks', 'object', 'roundtrip', 'render', 'reject'] as const;
const KEYWORD = /^(rule|and|or|eq|op|meta|params|attributes|utilization|to|select|operations)$/i;
const SCORES = ['100:', '-inf:', '0:', 'INFINITY:'];
const VALUES = ['5', 'true', '30s', '"a b"', 'x:y', '/srv/x'];

let recorded: readonly string[] | undefined;

/** Returns random statements, mostly recorded ones with a changed name, value, number or letter case. */
export function mutatedStatements(random: RandomChoices, count: number): string[] {
  recorded ??= haveCases()
    ? RECORDED.flatMap((kind) => loadCases(kind).map(({ cli }) => String(cli))).filter(
        (line) => !line.startsWith('#'),
      )
    : [];
  const known = recorded;
  return Array.from({ length: count }, () =>
    known.length > 0 && random.chance(0.75)
      ? mutateLine(random, random.pick(known))
      : generateStatement(random, random.pick(STATEMENT_KINDS), 'x1'),
  );
}

function mutateLine(random: RandomChoices, line: string): string {
  const words = line.split(' ');
  const at = random.integer(1, Math.max(1, words.length - 1));
  const word = words[at] ?? '';
  const [name = '', value] = word.split('=');
  const others: readonly (readonly string[])[] = [
    [word.replace(/\d+/, () => String(random.integer(0, 300)))],
    [word.toUpperCase()],
    [word.replace(/^(\w+=)(\w+)$/, '$1"$2 x"')],
    [word.replace(/^(\w+=)(\w+)$/, "$1'$2'")],
    [],
    [value === undefined ? (KEYWORD.test(word) ? word : `${word}9`) : `${name}=${random.pick(VALUES)}`],
    [word.replace(/^inf:$/i, random.pick(SCORES))],
  ];
  return [...words.slice(0, at), ...random.pick(others), ...words.slice(at + 1)].join(' ');
}
