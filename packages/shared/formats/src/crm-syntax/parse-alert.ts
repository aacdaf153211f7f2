import type { RawElement } from '@holdfast/model';
import { parseBlock } from './parse-attributes.ts';
import { element, pairElements } from './raw-element.ts';
import type { TokenCursor } from './token-cursor.ts';

const SECTIONS = ['attributes', 'meta', 'select', 'to', '{', '}'];
const SELECTIONS = ['nodes', 'fencing', 'resources', 'attributes'];

/**
 * Parses an `alert` statement after its keyword: `ID PATH [attributes nv*] [meta nv*] [select KIND*] (to [{] VALUE
 * [attributes nv*] [meta nv*] [}])*`. Sections that follow a recipient belong to that recipient, up to its closing
 * brace, if any.
 */
export function parseAlert(cursor: TokenCursor): RawElement {
  const id = cursor.takeId();
  const path = cursor.take('the path').text;
  const description = cursor.takeNamed('description');
  const children: RawElement[] = [];
  const selected: RawElement[] = [];
  while (!cursor.atEnd) {
    const keyword = cursor.takeKeyword('attributes', 'meta', 'select', 'to');
    if (keyword === 'select') {
      // All `select` clauses are merged into a single `select` element.
      if (selected.length === 0) children.push(element('select', {}, selected));
      for (const each of parseSelected(cursor)) addSelected(selected, each);
    } else if (keyword === 'to') children.push(parseRecipient(cursor));
    else if (keyword) children.push(parseSection(cursor, keyword));
    else throw cursor.error(`"${cursor.peek()?.text ?? ''}" is not expected here`);
  }
  const attributes = { id, path, ...(description === undefined ? {} : { description }) };
  return element('alert', attributes, children);
}

function parseSection(cursor: TokenCursor, keyword: string): RawElement {
  const block = parseBlock(cursor, SECTIONS);
  return pairElements(keyword === 'attributes' ? 'instance_attributes' : 'meta_attributes', block);
}

function parseRecipient(cursor: TokenCursor): RawElement {
  const braced = cursor.takeKeyword('{') !== undefined;
  const id = cursor.takeNamed('$id');
  const value = cursor.take('the recipient').text;
  const description = cursor.takeNamed('description');
  const children: RawElement[] = [];
  for (;;) {
    const keyword = cursor.takeKeyword('attributes', 'meta');
    if (!keyword) break;
    children.push(parseSection(cursor, keyword));
  }
  if (braced && !cursor.takeKeyword('}')) throw cursor.error('expected "}"');
  const attributes = {
    ...(id === undefined ? {} : { id }),
    ...(description === undefined ? {} : { description }),
    value,
  };
  return element('recipient', attributes, children);
}

function parseSelected(cursor: TokenCursor): RawElement[] {
  const children: RawElement[] = [];
  for (let token = cursor.peek(); token; token = cursor.peek()) {
    // Here `attributes` is an event kind, unless name=value follows, in which case it starts a section.
    const isSection = token.text.toLowerCase() === 'attributes' && /[=]/.test(cursor.peek(1)?.text ?? '');
    const kind = isSection ? undefined : cursor.takeKeyword(...SELECTIONS);
    if (!kind) break;
    children.push(element(`select_${kind}`, {}, kind === 'attributes' ? parseSelectedNames(cursor) : []));
  }
  if (children.length === 0) throw cursor.error(`expected one of ${SELECTIONS.join(', ')}`);
  return children;
}

/** Adds an event kind to `selected`, or merges it with an earlier one. A kind without names selects all attributes. */
function addSelected(selected: RawElement[], { name, children }: RawElement): void {
  const at = selected.findIndex((each) => each.name === name);
  const before = selected[at]?.children ?? [];
  const isAboutAll = children.length === 0 || before.length === 0;
  if (at < 0) selected.push(element(name, {}, children));
  else selected[at] = element(name, {}, isAboutAll ? [] : [...before, ...children]);
}

function parseSelectedNames(cursor: TokenCursor): RawElement[] {
  const names: RawElement[] = [];
  if (!cursor.takeKeyword('{')) return names;
  while (!cursor.takeKeyword('}')) names.push(element('attribute', { name: cursor.take('"}"').text }));
  return names;
}
