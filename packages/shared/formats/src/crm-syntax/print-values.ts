import { findConfusable } from '../text/confusable-characters.ts';

/**
 * Quotes a value for crm syntax, unless it consists only of letters, digits, `.`, `_` and `-`. A backslash is doubled
 * only where it would otherwise escape the next character.
 */
export function quote(value: string): string {
  if (/^[A-Za-z0-9_.-]+$/.test(value)) return value;
  return `"${value.replace(/\\(?=[\\"]|$)/g, '\\\\').replace(/"/g, '\\"')}"`;
}

/** Quotes an id, name or reference, but only if it would otherwise be parsed incorrectly. */
export function quoteId(text: string): string {
  return text === '' || /[\s"'\\]/.test(text) || findConfusable(text) ? quote(text) : text;
}

export function assignment(name: string, value: string): string {
  return `${quoteId(name)}=${quote(value)}`;
}

/** Formats space-separated `name=value` pairs, omitting undefined values. */
export function assignments(values: Readonly<Record<string, string | undefined>>): string {
  const found: string[] = [];
  for (const [name, value] of Object.entries(values))
    if (value !== undefined) found.push(assignment(name, value));
  return found.join(' ');
}

/** Joins the non-empty parts with spaces. */
export function joined(...parts: readonly (string | undefined)[]): string {
  return parts.filter((each) => each !== undefined && each !== '').join(' ');
}
