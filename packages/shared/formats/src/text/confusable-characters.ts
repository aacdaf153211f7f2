/** Invisible characters, which make a token differ from what it appears to be. */
const INVISIBLE = /\p{Default_Ignorable_Code_Point}|\p{Cc}/u;
/** Typographic replacements for `"` and `'`. An apostrophe inside a word is not matched. */
const QUOTES = /[“”„‟«»″＂]|(?<=^|=)[‘’‚‛`´‹′＇]/;
/** Typographic replacements for `-`, before a number, an option or `inf`, or within an attribute name. */
const DASHES =
  /(?<=^|=)[\u2010-\u2015\u2212\uFE63\uFF0D](?=[\w.])|(?<=^[\w.-]+)[\u2010-\u2015\u2212\uFE63\uFF0D](?=[^=]*=)/;

const NAMES: Readonly<Record<string, string>> = {
  '\u00AD': 'a soft hyphen',
  '\u200B': 'a zero-width space',
  '\u200C': 'a zero-width non-joiner',
  '\u200D': 'a zero-width joiner',
  '\u200E': 'a left-to-right mark',
  '\u200F': 'a right-to-left mark',
  '\u2060': 'a word joiner',
  '\uFEFF': 'a byte-order mark',
};

/** An invisible or lookalike character. */
export interface ConfusableCharacter {
  /** Offset in the token that was checked. */
  readonly at: number;
  readonly problem: string;
}

const QUOTED = /"(?:\\.|[^"\\])*"|'[^']*'/gs;

/** Finds the first invisible or lookalike character outside quotes. `token` is as written, including its quotes. */
export function findConfusable(token: string): ConfusableCharacter | undefined {
  const plain = token.replace(QUOTED, (part) => '_'.repeat(part.length));
  return findInvisible(plain) ?? findTypographic(plain);
}

function findInvisible(token: string): ConfusableCharacter | undefined {
  const found = INVISIBLE.exec(token);
  if (!found) return undefined;
  const [character] = found;
  const code = `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
  const other = /\p{Cc}/u.test(character) ? 'a control character' : 'an invisible character';
  const name = NAMES[character] ?? other;
  return { at: found.index, problem: `the text contains ${name} (${code}): remove it` };
}

function findTypographic(token: string): ConfusableCharacter | undefined {
  const quote = QUOTES.exec(token);
  if (quote) return { at: quote.index, problem: `${quote[0]} is not an ASCII quote: use " or '` };
  const dash = DASHES.exec(token);
  return dash ? { at: dash.index, problem: `${dash[0]} is not an ASCII hyphen: use -` } : undefined;
}
