import type { RawElement } from '@holdfast/model';
import { shortcutToXpath } from './acl-shortcuts.ts';
import { element } from './raw-element.ts';
import type { TokenCursor } from './token-cursor.ts';
import type { Token } from './tokenize.ts';

const KINDS = ['read', 'write', 'deny'];

/** Parses a `role` statement after its keyword: `ID ((read|write|deny) ([ID:] [description=TEXT] WHAT)+)+`. */
export function parseRole(cursor: TokenCursor): RawElement {
  const id = cursor.takeId();
  const description = cursor.takeNamed('description');
  const permissions: RawElement[] = [];
  let kind: string | undefined;
  while (!cursor.atEnd) {
    // If several permission kinds follow each other, the last one wins.
    for (let next = cursor.takeKeyword(...KINDS); next; next = cursor.takeKeyword(...KINDS)) kind = next;
    if (!kind) throw cursor.error(`expected one of ${KINDS.join(', ')}`);
    const own = cursor.takeNamed('$id') ?? cursor.takeWithColon()?.text;
    const about = cursor.takeNamed('description');
    const named = {
      ...(own === undefined ? {} : { id: own }),
      ...(about === undefined ? {} : { description: about }),
    };
    permissions.push(element('acl_permission', { kind, ...named, ...parseTarget(cursor) }));
  }
  if (permissions.length === 0) throw cursor.error(`expected one of ${KINDS.join(', ')}`);
  return element('acl_role', { id, ...(description === undefined ? {} : { description }) }, permissions);
}

function parseTarget(cursor: TokenCursor): Readonly<Record<string, string>> {
  const early = parseAttribute(cursor);
  const token = cursor.take('the target of the permission');
  const colon = token.text.indexOf(':');
  const name = (colon < 0 ? token.text : token.text.slice(0, colon)).toLowerCase();
  const argument = colon < 0 ? '' : token.text.slice(colon + 1);
  const isType = (name === 'type' || name === 'tag') && argument !== '';
  // Reject an attribute without a type, because ignoring it would grant more access than was written.
  if (!isType && early.attribute !== undefined)
    throw cursor.error('an attribute can be used only with type:ELEMENT', token);
  if (name === 'xpath' && argument) return { xpath: argument };
  if ((name === 'ref' || name === 'id') && argument) return { reference: argument };
  if (isType) return { 'object-type': argument, ...early, ...parseAttribute(cursor) };
  return { xpath: expandShortcut(cursor, token, name, argument) };
}

function parseAttribute(cursor: TokenCursor): Readonly<Record<string, string>> {
  const found = /^attr(?:ibute)?:(.+)$/is.exec(cursor.peek()?.text ?? '');
  if (!found?.[1]) return {};
  cursor.take('the attribute');
  // If several attributes are given, the last one wins.
  return { attribute: found[1], ...parseAttribute(cursor) };
}

function expandShortcut(cursor: TokenCursor, token: Token, name: string, argument: string): string {
  const xpath = shortcutToXpath(name, argument);
  if (xpath !== undefined) return xpath;
  throw cursor.error(
    `invalid permission target "${token.text}": expected xpath:, ref:, type: or a shortcut such as meta:`,
    token,
  );
}

/** Parses `acl_target`, `acl_group` or the deprecated `user`: an id followed by its roles. */
export function parseAclTarget(cursor: TokenCursor, keyword: string): RawElement {
  const id = cursor.takeId();
  const roles: RawElement[] = [];
  while (!cursor.atEnd) {
    const token = cursor.take('a role');
    const role = token.text.replace(/^role:/i, '');
    if (role === '' || /[:=]/.test(role) || KINDS.includes(role.toLowerCase()))
      throw cursor.error(
        'expected a role; define permissions in a role and assign that role to the user',
        token,
      );
    roles.push(element('role', { id: role }));
  }
  if (roles.length === 0) throw cursor.error('a role is missing');
  return element(keyword === 'acl_group' ? 'acl_group' : 'acl_target', { id }, roles);
}
