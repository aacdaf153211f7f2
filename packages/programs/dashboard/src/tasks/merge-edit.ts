import type { ControlClient } from '@holdfast/client';
import { HIDDEN_VALUE } from '@holdfast/model';
import type { MergedEdit } from '../view/configuration-edit.ts';
import { type EditBase, openConfiguration } from './edit-configuration.ts';
import { PLACEHOLDER } from './secret-placeholders.ts';

/** The text of each statement, by a name such as `primitive web`. */
type Statements = ReadonlyMap<string, string>;
type Merge = Pick<MergedEdit, 'draft' | 'difference' | 'overlaps'>;

/** The keywords that decide what the attributes after them mean. */
const CLAUSES = ['params', 'meta', 'utilization', 'attributes', 'op', 'op_params', 'op_meta', 'rule'];

/** Reads the configuration again, and carries an edit of an earlier text over to it. @throws HoldfastError */
export async function mergeEdit(
  client: ControlClient,
  { text, draft }: { readonly text: string; readonly draft: string },
): Promise<Merge & { base: EditBase; text: string }> {
  const current = await openConfiguration(client);
  return { ...current, ...mergeTexts(text, draft, current.text) };
}

/**
 * A three-way merge, statement by statement. It works on the text, because a draft need not be valid. The user sees the
 * result as a diff against the current configuration before it can be applied.
 */
export function mergeTexts(original: string, draft: string, current: string): Merge {
  const theirs = statementsOf(current);
  const renumber = renumbering(statementsOf(original), theirs);
  const [base, ours] = [statementsOf(renumber(original)), statementsOf(renumber(draft))];
  const overlaps: string[] = [];
  const merged = [...new Set([...ours.keys(), ...theirs.keys()])].flatMap((name) => {
    const [was, own, other] = [base.get(name), ours.get(name), theirs.get(name)];
    if (own === was) return other ?? [];
    if (other === was || other === own) return own ?? [];
    const both = was && own && other && mergeWords(was, own, other);
    if (!both) overlaps.push(name);
    return (both || own) ?? [];
  });
  const difference = [...new Set([...base.keys(), ...theirs.keys()])].flatMap((name) => {
    const [was, is] = [base.get(name), theirs.get(name)];
    const marked = (mark: string, text?: string) => text?.split('\n').map((line) => `${mark} ${line}`) ?? [];
    return was === is ? [] : [...marked('-', was), ...marked('+', is)];
  });
  return { draft: `${merged.join('\n')}\n`, difference, overlaps };
}

/** Splits a text into statements. Each includes the comments above it. */
function statementsOf(text: string): Statements {
  const statements = new Map<string, string>();
  const counts = new Map<string, number>();
  let lines: string[] = [];
  const finish = () => {
    const name = nameOf(lines.filter((line) => !line.startsWith('#')).join(' '));
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    statements.set(count === 1 ? name : `${name} (${count})`, lines.join('\n').trimEnd());
    lines = [];
  };
  for (const line of text.split('\n')) {
    const isContinued = /^#|\\$/.test(lines.at(-1) ?? '#');
    if (/^\S/.test(line) && !isContinued) finish();
    if (lines.length > 0 || line.trim() !== '') lines.push(line);
  }
  if (lines.length > 0) finish();
  return statements;
}

function nameOf(statement: string): string {
  const [keyword = '', id = ''] = statement.trim().split(/[\s\\]+/, 2);
  if (keyword === 'xml') return `xml ${/ id="([^"]*)"/.exec(statement)?.[1] ?? ''}`;
  return keyword === 'fencing_topology' || id.includes('=') ? keyword : `${keyword} ${id}`;
}

/** Combines two changes of one statement. Returns undefined if they overlap, or one would alter the other's meaning. */
function mergeWords(original: string, one: string, other: string): string | undefined {
  const wordsOf = (text: string) => text.split(/(?<=\S)(?=\s)/);
  const words = wordsOf(original);
  const changeOf = (changed: readonly string[]) => {
    const limit = Math.min(words.length, changed.length);
    let [start, kept] = [0, 0];
    while (start < limit && words[start] === changed[start]) start += 1;
    while (start + kept < limit && words.at(-1 - kept) === changed.at(-1 - kept)) kept += 1;
    return { start, end: words.length - kept, added: changed.slice(start, changed.length - kept) };
  };
  const [a, b] = [changeOf(wordsOf(one)), changeOf(wordsOf(other))];
  // The order of two insertions in one place matters for the members of a group, but not for attributes.
  const addsAttributes = ({ start, end, added }: typeof a) => start === end && added.join('').includes('=');
  if (a.start === b.start && !(addsAttributes(a) && addsAttributes(b))) return undefined;
  const joined = (first: typeof a, second: typeof a) => {
    if (first.end > second.start) return undefined;
    const between = words.slice(first.end, second.start);
    const parts = [words.slice(0, first.start), first.added, between, second.added, words.slice(second.end)];
    const text = parts.flat().join('');
    return keepsAttributes(text, original, [one, other]) ? text : undefined;
  };
  return joined(a, b) ?? joined(b, a);
}

/** Returns whether a merge has each attribute that a side has changed, in the same clause and with the same values. */
function keepsAttributes(merged: string, original: string, sides: readonly string[]): boolean {
  const [is, was, changed] = [attributesOf(merged), attributesOf(original), sides.map(attributesOf)];
  return [is, was, ...changed]
    .flatMap((each) => [...each.keys()])
    .every((key) => {
      const wanted = changed.map((each) => each.get(key)).filter((value) => value !== was.get(key));
      return (wanted.length > 0 ? wanted : [was.get(key)]).every((value) => value === is.get(key));
    });
}

/** Returns the values in a statement by their clause and name, such as `op stop timeout`. */
function attributesOf(statement: string): Map<string, string> {
  const attributes = new Map<string, string>();
  const words = statement.replace(/^\s*#.*/gm, '').match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|[^\s\\])+/g) ?? [];
  let clause = '';
  for (const [at, word] of words.entries()) {
    if (CLAUSES.includes(word)) clause = word === 'op' ? `op ${words[at + 1]}` : word;
    if (!word.includes('=')) continue;
    const key = `${clause} ${word.slice(0, word.indexOf('='))}`;
    attributes.set(key, `${attributes.get(key) ?? ''} ${word}`);
  }
  return attributes;
}

/**
 * Placeholders are numbered through the whole text, so another's change can give a number to a different secret.
 * Returns a function that translates the numbers. A placeholder whose place is gone loses its number, and is refused.
 */
function renumbering(before: Statements, after: Statements): (text: string) => string {
  const current = placesOf(after);
  const translations = new Map<string, string>();
  for (const [place, old] of placesOf(before)) {
    const next = current.get(place);
    for (const [at, placeholder] of old.entries())
      translations.set(placeholder, (next?.length === old.length && next[at]) || HIDDEN_VALUE);
  }
  return (text) => text.replace(PLACEHOLDER, (each) => translations.get(each) ?? HIDDEN_VALUE);
}

/** Returns the placeholders by their place: the statement, and the last name before them that has a value. */
function placesOf(statements: Statements): Map<string, string[]> {
  const places = new Map<string, string[]>();
  for (const [name, text] of statements) {
    let parameter = '';
    for (const [token] of text.matchAll(new RegExp(`(?<![\\w.-])[\\w.-]+=|${PLACEHOLDER.source}`, 'g'))) {
      if (token.endsWith('=')) parameter = token;
      else places.set(`${name} ${parameter}`, [...(places.get(`${name} ${parameter}`) ?? []), token]);
    }
  }
  return places;
}
