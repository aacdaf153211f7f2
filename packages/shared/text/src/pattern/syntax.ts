import { type CharacterSet, parseBracket, singleCharacter } from './character-set.ts';
import { PatternError } from './pattern-error.ts';

/** A zero-width assertion about the position between two characters. */
export type Assertion = 'start' | 'end' | 'word' | 'notWord' | 'wordStart' | 'wordEnd';

/** The syntax tree of a pattern. */
export type PatternNode =
  | { readonly kind: 'empty' }
  | { readonly kind: 'set'; readonly set: CharacterSet }
  | { readonly kind: 'assert'; readonly what: Assertion }
  | { readonly kind: 'group'; readonly number: number; readonly inner: PatternNode }
  | { readonly kind: 'sequence' | 'choice'; readonly items: readonly PatternNode[] }
  | { readonly kind: 'repeat'; readonly inner: PatternNode; readonly min: number; readonly max: number };

const MAX_NESTING = 100;
/** RE_DUP_MAX of POSIX systems. */
const MAX_REPEAT = 32_767;
const EMPTY: PatternNode = { kind: 'empty' };

/**
 * Parses a POSIX extended regular expression with the GNU extensions `\w \W \s \S \b \B \< \>` and the buffer anchors.
 * Back-references are rejected because they cannot be matched in bounded time.
 * @throws PatternError
 */
export function parsePattern(text: string): PatternNode {
  return new PatternParser([...text]).read();
}

class PatternParser {
  readonly #text: readonly string[];
  #at = 0;
  #groups = 0;
  #nesting = 0;

  constructor(text: readonly string[]) {
    this.#text = text;
  }

  read(): PatternNode {
    const node = this.#choice();
    if (this.#at < this.#text.length) throw new PatternError('unexpected text after the pattern');
    return node;
  }

  #choice(): PatternNode {
    const items = [this.#sequence()];
    while (this.#text[this.#at] === '|') {
      this.#at++;
      items.push(this.#sequence());
    }
    return items.length === 1 ? (items[0] as PatternNode) : { kind: 'choice', items };
  }

  #sequence(): PatternNode {
    const items: PatternNode[] = [];
    for (;;) {
      const char = this.#text[this.#at];
      if (char === undefined || char === '|' || (char === ')' && this.#nesting > 0)) break;
      items.push(this.#repeated());
    }
    if (items.length === 0) return EMPTY;
    return items.length === 1 ? (items[0] as PatternNode) : { kind: 'sequence', items };
  }

  #repeated(): PatternNode {
    let inner = this.#single();
    for (;;) {
      const bounds = this.#bounds();
      if (bounds === undefined) return inner;
      if (inner.kind === 'assert') throw new PatternError('an anchor cannot be repeated');
      inner = { kind: 'repeat', inner, ...bounds };
    }
  }

  #bounds(): { min: number; max: number } | undefined {
    switch (this.#text[this.#at]) {
      case '*':
        this.#at++;
        return { min: 0, max: Number.POSITIVE_INFINITY };
      case '+':
        this.#at++;
        return { min: 1, max: Number.POSITIVE_INFINITY };
      case '?':
        this.#at++;
        return { min: 0, max: 1 };
      case '{':
        return this.#interval();
      default:
        return undefined;
    }
  }

  /** Parses an interval: `{2}`, `{2,}`, `{2,5}` or `{,5}`. */
  #interval(): { min: number; max: number } {
    const end = this.#text.indexOf('}', this.#at);
    const inside = end < 0 ? '' : this.#text.slice(this.#at + 1, end).join('');
    const match = /^(\d{0,5})(,?)(\d{0,5})$/.exec(inside);
    const [, low = '', comma = '', high = ''] = match ?? [];
    if (match === null || (low === '' && comma === '')) throw new PatternError('invalid repetition count');
    const min = Number(low);
    const max = comma === '' ? min : high === '' ? Number.POSITIVE_INFINITY : Number(high);
    if (max < min || min > MAX_REPEAT || (high !== '' && max > MAX_REPEAT)) {
      throw new PatternError('invalid repetition count');
    }
    this.#at = end + 1;
    return { min, max };
  }

  #single(): PatternNode {
    const char = this.#text[this.#at++] as string;
    switch (char) {
      case '(':
        return this.#group();
      case '[': {
        const { set, end } = parseBracket(this.#text, this.#at);
        this.#at = end;
        return { kind: 'set', set };
      }
      case '.':
        return { kind: 'set', set: { negated: true, ranges: [[0, 0]] } };
      case '^':
        return { kind: 'assert', what: 'start' };
      case '$':
        return { kind: 'assert', what: 'end' };
      case '\\':
        return this.#escaped();
      case '*':
      case '+':
      case '?':
      case '{':
        throw new PatternError(`nothing to repeat before ${char}`);
      default:
        return { kind: 'set', set: singleCharacter(char) };
    }
  }

  #group(): PatternNode {
    if (++this.#nesting > MAX_NESTING) throw new PatternError('groups are nested too deeply');
    const number = ++this.#groups;
    const inner = this.#choice();
    if (this.#text[this.#at] !== ')') throw new PatternError('unmatched (');
    this.#at++;
    this.#nesting--;
    return { kind: 'group', number, inner };
  }

  #escaped(): PatternNode {
    const char = this.#text[this.#at++];
    switch (char) {
      case undefined:
        throw new PatternError('trailing backslash');
      case 'w':
      case 'W':
        return { kind: 'set', set: { negated: char === 'W', ranges: WORD } };
      case 's':
      case 'S':
        return { kind: 'set', set: { negated: char === 'S', ranges: SPACE } };
      case 'b':
        return { kind: 'assert', what: 'word' };
      case 'B':
        return { kind: 'assert', what: 'notWord' };
      case '<':
        return { kind: 'assert', what: 'wordStart' };
      case '>':
        return { kind: 'assert', what: 'wordEnd' };
      case '`':
        return { kind: 'assert', what: 'start' };
      case "'":
        return { kind: 'assert', what: 'end' };
      default:
        if (/[1-9]/.test(char)) throw new PatternError('back-references are not supported');
        return { kind: 'set', set: singleCharacter(char) };
    }
  }
}

const WORD: CharacterSet['ranges'] = [
  [48, 57],
  [65, 90],
  [95, 95],
  [97, 122],
];
const SPACE: CharacterSet['ranges'] = [
  [9, 13],
  [32, 32],
];
