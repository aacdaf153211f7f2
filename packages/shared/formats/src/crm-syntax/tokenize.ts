import { HoldfastError, LIMITS } from '@holdfast/model';
import { findConfusable } from '../text/confusable-characters.ts';

/** One token of a statement. Lines and columns start at 1. */
export interface Token {
  readonly text: string;
  readonly line: number;
  readonly column: number;
  /** Whether the token starts with a quote, in which case it is never a keyword or bracket. */
  readonly quoted: boolean;
}

/** The tokens of one statement and the comments above it. */
export interface TokenizedStatement {
  readonly tokens: readonly Token[];
  /** Text of the comment lines directly above, without `#`. */
  readonly comments: readonly string[];
  /** For `xml` statements: everything after the keyword, with line continuations removed. */
  readonly rest: string;
  /** Position after the last token. Errors about missing tokens point here. */
  readonly end: { readonly line: number; readonly column: number };
}

/**
 * Splits source text into statements and tokens. A statement ends at the end of the line, unless the line ends with
 * `\`. Tokens are separated by whitespace, which double quotes (with `\"` and `\\`) and single quotes preserve, even
 * within a token. Outside quotes, a backslash escapes the next character. Lines that start with `#` are comments on the
 * next statement.
 * @throws HoldfastError CONFIG_SYNTAX (unclosed quote), CONFIG_TOO_LARGE
 */
export function tokenize(source: string, sourceName?: string, ignored?: RegExp): TokenizedStatement[] {
  if (source.length > LIMITS.sourceTextBytes)
    throw new HoldfastError('CONFIG_TOO_LARGE', { size: source.length, limit: LIMITS.sourceTextBytes });
  return new Tokenizer(source, sourceName).statements(ignored);
}

/** More than any configuration within `LIMITS` has. A text beyond these would take gigabytes to parse. */
const MAX_STATEMENTS = 2 * (LIMITS.objects + LIMITS.primitives);
const MAX_TOKENS = 10 * LIMITS.listLength;

// Patterns for runs of characters that have no special meaning in their context.
const PLAIN = /[^\s"'\\]+/y;
const BLANKS = /[^\S\n]+/y;
const IN_DOUBLE = /[^"\\\n]+/y;
const IN_SINGLE = /[^'\n]+/y;

class Tokenizer {
  readonly #source: string;
  readonly #sourceName: string | undefined;
  #at = 0;
  #line = 1;
  #lineStart = 0;
  /** Whether the source has characters outside printable ASCII. Only then is the lookalike check needed. */
  readonly #hasNonAscii: boolean;

  constructor(source: string, sourceName: string | undefined) {
    this.#source = source;
    this.#sourceName = sourceName;
    this.#hasNonAscii = /[^\t\n\r -~]/.test(source);
  }

  statements(ignored: RegExp | undefined): TokenizedStatement[] {
    const found: TokenizedStatement[] = [];
    let comments: string[] = [];
    while (this.#at < this.#source.length) {
      this.#skipBlanks();
      if (this.#peek() === '#') {
        comments.push(
          this.#restOfLine()
            .replace(/^#+\s?/, '')
            .trimEnd(),
        );
        continue;
      }
      if (ignored) this.#consumeMatch(ignored);
      const statement = this.#statement(comments);
      if (statement.tokens.length === 0) continue;
      if (found.push(statement) > MAX_STATEMENTS)
        throw this.#error(`the input has more than ${MAX_STATEMENTS} statements`, statement.end);
      comments = [];
    }
    return found;
  }

  #statement(comments: readonly string[]): TokenizedStatement {
    const tokens: Token[] = [];
    let rest = '';
    let end = this.#position();
    while (this.#at < this.#source.length) {
      this.#skipBlanks();
      if (this.#atNewline()) {
        this.#newline();
        break;
      }
      if (this.#at >= this.#source.length) break;
      const token = this.#token();
      if (token.text === '#' && !token.quoted)
        throw this.#error('a comment must be on its own line, above the statement', token);
      if (tokens.push(token) > MAX_TOKENS)
        throw this.#error(`the statement has more than ${MAX_TOKENS} words`, end);
      end = this.#position();
      if (tokens.length === 1 && tokens[0]?.text.toLowerCase() === 'xml') {
        rest = this.#continuedLine();
        break;
      }
    }
    return { tokens, comments, rest, end };
  }

  #token(): Token {
    const from = this.#at;
    const place = this.#position();
    const quoted = this.#peek() === '"' || this.#peek() === "'";
    let text = '';
    for (;;) {
      text += this.#consumeMatch(PLAIN);
      const char = this.#peek();
      if (char === undefined || /\s/.test(char)) break;
      if (char === '\\' && this.#isContinuation()) break;
      if (char === '\\') {
        this.#take();
        text += this.#take();
        continue;
      }
      text += char === '"' || char === "'" ? this.#quotedPart(char) : this.#take();
    }
    if (this.#hasNonAscii) this.#rejectConfusable(from, place);
    return { text, ...place, quoted };
  }

  #rejectConfusable(from: number, { line, column }: { line: number; column: number }): void {
    const word = this.#source.slice(from, this.#at);
    const confusable = findConfusable(word);
    if (!confusable) return;
    const lines = word.slice(0, confusable.at).split('\n');
    const last = lines.at(-1) ?? '';
    const place = {
      line: line + lines.length - 1,
      column: lines.length > 1 ? last.length + 1 : column + confusable.at,
    };
    throw this.#error(confusable.problem, place);
  }

  #consumeMatch(expression: RegExp): string {
    expression.lastIndex = this.#at;
    const text = expression.exec(this.#source)?.[0] ?? '';
    this.#at += text.length;
    return text;
  }

  #quotedPart(quote: string): string {
    const opened = this.#position();
    this.#take();
    let text = '';
    for (;;) {
      text += this.#consumeMatch(quote === '"' ? IN_DOUBLE : IN_SINGLE);
      const char = this.#peek();
      if (char === undefined) throw this.#error('the quote opened here is not closed', opened);
      if (char === '\n') {
        this.#newline();
        text += char;
        continue;
      }
      this.#take();
      if (char === quote) return text;
      const next = this.#peek();
      // Here `char` is a backslash inside double quotes. It escapes only a double quote or another backslash.
      text += next === '"' || next === '\\' ? this.#take() : char;
    }
  }

  #error(problem: string, place: { line: number; column: number }): HoldfastError {
    const source = this.#sourceName === undefined ? {} : { source: this.#sourceName };
    return new HoldfastError('CONFIG_SYNTAX', { problem }, { ...place, ...source });
  }

  /** Skips whitespace and line continuations, but not the end of a line. */
  #skipBlanks(): void {
    for (;;) {
      this.#consumeMatch(BLANKS);
      if (this.#peek() !== '\\' || !this.#isContinuation()) return;
      this.#take();
      this.#consumeMatch(BLANKS);
      if (this.#at < this.#source.length) this.#newline();
    }
  }

  /** Returns whether the current backslash is followed only by whitespace on its line. */
  #isContinuation(): boolean {
    for (let index = this.#at + 1; index < this.#source.length; index++) {
      const char = this.#source[index] ?? '';
      if (char === '\n') return true;
      if (!/\s/.test(char)) return false;
    }
    return true;
  }

  #restOfLine(): string {
    const lineEnd = this.#source.indexOf('\n', this.#at);
    const text = this.#source.slice(this.#at, lineEnd < 0 ? undefined : lineEnd);
    this.#at += text.length;
    if (this.#atNewline()) this.#newline();
    return text;
  }

  /** Returns the raw rest of the statement, with continuation lines joined by newlines. */
  #continuedLine(): string {
    const lines: string[] = [];
    for (;;) {
      const line = this.#restOfLine();
      const continued = /\\\s*$/.exec(line);
      lines.push(continued ? line.slice(0, continued.index) : line);
      if (!continued || this.#at >= this.#source.length) return lines.join('\n');
    }
  }

  #position(): { line: number; column: number } {
    return { line: this.#line, column: this.#at - this.#lineStart + 1 };
  }

  #atNewline(): boolean {
    return this.#peek() === '\n';
  }

  #newline(): void {
    this.#at += 1;
    this.#line += 1;
    this.#lineStart = this.#at;
  }

  #peek(): string | undefined {
    return this.#source[this.#at];
  }

  #take(): string {
    const char = this.#source[this.#at] ?? '';
    this.#at += 1;
    return char;
  }
}
