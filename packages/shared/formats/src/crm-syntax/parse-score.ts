import type { TokenCursor } from './token-cursor.ts';
import type { Token } from './tokenize.ts';

/** A score in CIB syntax, or the name of a node attribute that holds the score. */
export type WrittenScore = { readonly score: string } | { readonly scoreAttribute: string };

/** Score keywords that are valid in any kind of constraint. */
const NAMED: Readonly<Record<string, string>> = { mandatory: 'INFINITY', advisory: '0' };

/** Parses `100`, `-5`, `inf`, `-INFINITY` or `mandatory`. Anything else is an attribute name. */
export function readScore(text: string): WrittenScore {
  const infinite = /^([+-]?)inf(?:inity)?$/i.exec(text);
  if (infinite) return { score: `${infinite[1] ?? ''}INFINITY` };
  const named = Object.hasOwn(NAMED, text.toLowerCase()) ? NAMED[text.toLowerCase()] : undefined;
  if (named !== undefined) return { score: named };
  return /^[+-]?\d+$/.test(text) ? { score: text } : { scoreAttribute: text };
}

/** Parses a score that must be a number or infinity. @throws HoldfastError CONFIG_SYNTAX */
export function requireScore(cursor: TokenCursor, token: Token): string {
  const written = readScore(token.text);
  if ('score' in written) return written.score;
  throw cursor.error(`"${token.text}" is not a score (a number, inf or -inf)`, token);
}

/** Formats a score in crm syntax: `inf`, `-inf` or the number. */
export function printScore(score: string): string {
  const written = readScore(score);
  if (!('score' in written)) return score;
  return written.score.replace('INFINITY', 'inf');
}
