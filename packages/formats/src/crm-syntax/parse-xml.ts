import type { Entity } from '@holdfast/model';
import { HoldfastError } from '@holdfast/model';
import { readEntities } from '../cib-xml/read-entity.ts';
import type { TokenCursor } from './token-cursor.ts';

/** Strips the quotes that an XML element needs when it is given on a shell command line. */
function unquoted(text: string): string {
  if (!/^(["']).*\1$/s.test(text)) return text;
  const inner = text.slice(1, -1);
  // Inside double quotes, the quotes of attribute values are escaped with a backslash.
  return text.startsWith('"') ? inner.replace(/\\(["\\])/g, '$1') : inner;
}

/** Parses an `xml` statement, which gives one configuration element as XML. */
export function parseXmlStatement(cursor: TokenCursor): readonly Entity[] {
  try {
    return readEntities(unquoted(cursor.rest.trim()));
  } catch (error) {
    if (error instanceof HoldfastError) throw cursor.error(error.message);
    throw error;
  }
}
