import { HoldfastError, type TextPosition } from '@holdfast/model';
import type { Token, TokenizedStatement } from './tokenize.ts';

/** A cursor over the tokens of one statement. Its errors include the statement and the position. */
export class TokenCursor {
  readonly #statement: TokenizedStatement;
  readonly #source: string | undefined;
  #tokens: readonly Token[];
  #index = 0;

  constructor(statement: TokenizedStatement, source: string | undefined) {
    this.#statement = statement;
    this.#source = source;
    this.#tokens = statement.tokens;
  }

  get comments(): readonly string[] {
    return this.#statement.comments;
  }

  /** The raw text after the keyword, for statements that are not tokenized (`xml`). */
  get rest(): string {
    return this.#statement.rest;
  }

  peek(ahead = 0): Token | undefined {
    return this.#tokens[this.#index + ahead];
  }

  get atEnd(): boolean {
    return this.peek() === undefined;
  }

  /** Consumes the next token. @throws HoldfastError if there is none; `what` describes the expected token */
  take(what: string): Token {
    const token = this.peek();
    if (!token) throw this.error(`${what} is missing`);
    this.#index += 1;
    return token;
  }

  /** Consumes the id of the object being defined, also in the form `id=ID`. @throws HoldfastError for `name=value` */
  takeId(): string {
    const token = this.take('the id');
    if (/^id=[^=]+$/.test(token.text)) return token.text.slice('id='.length);
    if (token.text.includes('=')) throw this.error(`the id is missing before "${token.text}"`, token);
    return token.text;
  }

  /** Consumes the next token if it is one of the keywords, ignoring case, and returns it in lower case. */
  takeKeyword(...keywords: readonly string[]): string | undefined {
    const token = this.peek();
    if (!token || !isKeyword(token, keywords)) return undefined;
    this.#index += 1;
    return token.text.toLowerCase();
  }

  /** Consumes the next token if it is `name=value` for one of the names, and returns the value. */
  takeNamed(...names: readonly string[]): string | undefined {
    const token = this.peek();
    if (!token || token.quoted) return undefined;
    for (const name of names)
      if (token.text.toLowerCase().startsWith(`${name}=`)) {
        this.#index += 1;
        return token.text.slice(name.length + 1);
      }
    return undefined;
  }

  /** Consumes the next token if it ends with a colon, as a score or id does, and returns it without the colon. */
  takeWithColon(): Token | undefined {
    const token = this.peek();
    if (!token || !/^[^=]+:$/.test(token.text)) return undefined;
    this.#index += 1;
    return { ...token, text: token.text.slice(0, -1) };
  }

  /** Splits leading and trailing brackets, as in `(a b)`, off the remaining tokens. */
  separateBrackets(): void {
    this.#tokens = this.#tokens.flatMap((each, at) => (at < this.#index ? [each] : splitBrackets(each)));
  }

  /** Creates a syntax error at the given token, or else at the next token or the end of the statement. */
  error(problem: string, at?: Token): HoldfastError {
    const place = at ?? this.peek() ?? this.#statement.end;
    return new HoldfastError('CONFIG_SYNTAX', { problem }, this.position(place));
  }

  /** Returns the position of a token, with the source name and the first two tokens of the statement. */
  position(place: { readonly line: number; readonly column: number }): TextPosition {
    const words = this.#statement.tokens.slice(0, 2).map((each) => each.text);
    return {
      ...(this.#source === undefined ? {} : { source: this.#source }),
      statement: words.join(' ').slice(0, 80),
      line: place.line,
      column: place.column,
    };
  }
}

function splitBrackets(token: Token): readonly Token[] {
  const [, open = '', word = '', close = ''] = /^([([]?)(.*?)([)\]]?)$/s.exec(token.text) ?? [];
  if (token.quoted || word === '' || (open === '' && close === '')) return [token];
  let { column } = token;
  return [open, word, close].flatMap((text) => {
    const part = { ...token, text, column };
    column += text.length;
    return text === '' ? [] : [part];
  });
}

/** Returns whether a token is unquoted and equals one of the keywords, ignoring case. */
export function isKeyword(token: Token, keywords: readonly string[]): boolean {
  return !token.quoted && keywords.includes(token.text.toLowerCase());
}
