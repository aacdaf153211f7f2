import { type Entity, entityKey } from '../change/entity.ts';
import type { Finding } from './finding.ts';

const INVISIBLE = /(?<!\P{ASCII})\p{Default_Ignorable_Code_Point}|[\u200B\u2060\uFEFF]|(?! )\p{Zs}/u;
/** Matches a value wrapped in typographic quotes, which were probably pasted along with it. */
const WRAPPED = /^(?:[“”„‟«»].*[“”‟«»]|[‘’‚‛].*[‘’‛])$/su;
/** Fields that hold free text and are not checked. */
const FREE_TEXT = new Set(['description', 'comments']);

/** Warns about values with invisible characters or typographic quotes. These may be intended, so are not errors. */
export function findHiddenCharacters(entities: readonly Entity[]): Finding[] {
  return entities.flatMap((entity) => {
    const problem = problemIn(entity.value, '');
    if (problem === undefined) return [];
    const id = 'id' in entity.value ? (entity.value.id ?? entity.kind) : entity.kind;
    return [{ level: 'warning', entity: entityKey(entity), id, problem: `${id}: ${problem}` }];
  });
}

function problemIn(value: unknown, name: string): string | undefined {
  if (typeof value === 'string') return textProblem(value, name);
  if (typeof value !== 'object' || value === null) return undefined;
  const record = value as Readonly<Record<string, unknown>>;
  const isPair = typeof record.name === 'string' && typeof record.value === 'string';
  if (isPair && FREE_TEXT.has(record.name as string)) return undefined;
  for (const [key, each] of Object.entries(record)) {
    if (FREE_TEXT.has(key)) continue;
    const problem = problemIn(each, isPair && key === 'value' ? (record.name as string) : key);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function textProblem(text: string, name: string): string | undefined {
  const found = INVISIBLE.exec(text);
  if (found) {
    const code = (found[0].codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
    const what = /\p{Zs}/u.test(found[0]) ? 'a non-standard space character' : 'an invisible character';
    return `${name} contains ${what} (U+${code}) at position ${found.index + 1}`;
  }
  return WRAPPED.test(text) ? `${name} is enclosed in typographic quotes: ${text.slice(0, 60)}` : undefined;
}
