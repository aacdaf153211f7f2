import { parseBoolean, type ResourceSet } from '@holdfast/model';
import type { TokenCursor } from './token-cursor.ts';
import type { Token } from './tokenize.ts';

/** The roles that may follow a resource id and a colon. */
export const ROLES: readonly string[] = ['Started', 'Stopped', 'Promoted', 'Unpromoted', 'Master', 'Slave'];
const ACTIONS = ['start', 'stop', 'promote', 'demote', 'monitor'];

/** A resource id with its optional role or action. */
export interface SetMember {
  readonly id: string;
  readonly qualifier?: string;
}

/** The resources of a constraint, in the simple form or as resource sets. */
export type WrittenSets =
  | { readonly kind: 'simple'; readonly members: readonly SetMember[] }
  | { readonly kind: 'sets'; readonly sets: readonly ResourceSet[] };

export interface SetSyntax {
  /** The set attribute that the qualifier after a resource's colon becomes. */
  readonly qualifier: 'role' | 'action';
  /** Number of resources in the constraint's simple form, which uses no sets. 0 if it always uses sets. */
  readonly simpleCount: 0 | 1 | 2;
  /** The token that terminates the sets, if any. */
  readonly close?: string;
}

/** Marker that makes the following resources a set, even if they would fit the constraint's simple form. */
export const SET_MARK = '_rsc_set_';

interface OpenSet {
  readonly opener: '' | '(' | '[';
  readonly members: string[];
  readonly attributes: Map<string, string>;
  qualifier: string | undefined;
}

type SetFlags = Readonly<Record<'sequential' | 'require-all', boolean>>;

const SET_ATTRIBUTE = /^(sequential|require-all|ordering|action|role)=/i;

const DEFAULT_FLAGS: SetFlags = { sequential: true, 'require-all': true };

/**
 * Parses resources and sets: `A B` in sequence, `( A B )` in any order, `[ A B ]` any one of them. A different role or
 * action starts a new set. `sequential=` and `require-all=` override the brackets for the current set and later sets,
 * up to the next closing bracket. As in crmsh, they have no effect when written after the last set.
 */
export function parseResourceSets(cursor: TokenCursor, syntax: SetSyntax): WrittenSets {
  return new SetParser(cursor, syntax).parse();
}

class SetParser {
  readonly #cursor: TokenCursor;
  readonly #syntax: SetSyntax;
  readonly #sets: OpenSet[] = [];
  #open: OpenSet | undefined;
  /** The flags of the current set, or of the next one if none is open. */
  #flags = DEFAULT_FLAGS;
  /** Whether a set marker or set attribute was seen, which rules out the simple form. */
  #forcesSets = false;

  constructor(cursor: TokenCursor, syntax: SetSyntax) {
    this.#cursor = cursor;
    this.#syntax = syntax;
  }

  parse(): WrittenSets {
    this.#forcesSets = this.#cursor.takeKeyword(SET_MARK) !== undefined;
    // As in crmsh, if the token count fits the simple form, brackets attached to a token are not split off.
    if (this.#tokenCount() !== this.#syntax.simpleCount) this.#cursor.separateBrackets();
    const begin = this.#cursor.peek();
    for (let token = this.#cursor.peek(); token; token = this.#cursor.peek()) {
      if (this.#syntax.close !== undefined && token.text === this.#syntax.close) break;
      if (!this.#step(token)) break;
    }
    if (this.#open && this.#open.opener !== '')
      throw this.#cursor.error(`the set opened with "${this.#open.opener}" is not closed`);
    this.#finish();
    return this.#result(begin);
  }

  /** Counts the tokens before the first one that does not belong to the sets. */
  #tokenCount(): number {
    let count = 0;
    for (let next = this.#cursor.peek(); next; next = this.#cursor.peek(count)) {
      if (next.text.includes('=') && !SET_ATTRIBUTE.test(next.text)) break;
      count += 1;
    }
    return count;
  }

  /** Consumes one token. Returns false if it does not belong to the sets. */
  #step(token: Token): boolean {
    const { text } = token;
    if (text === '(' || text === '[') this.#openSet(token, text);
    else if (text === ')' || text === ']') this.#closeSet(token);
    else if (SET_ATTRIBUTE.test(text)) this.#attribute(token);
    else if (text.includes('=')) return false;
    else this.#member(token);
    return true;
  }

  #openSet(token: Token, opener: '(' | '['): void {
    if (this.#open && this.#open.opener !== '') throw this.#cursor.error('sets cannot be nested', token);
    this.#cursor.take('a set');
    this.#finish();
    this.#flags = { 'require-all': opener === '(' && this.#flags['require-all'], sequential: false };
    this.#begin(opener, undefined);
  }

  #begin(opener: OpenSet['opener'], qualifier: string | undefined): OpenSet {
    const open: OpenSet = { opener, members: [], attributes: new Map(), qualifier };
    this.#open = open;
    this.#sets.push(open);
    return open;
  }

  #finish(): void {
    for (const name of ['sequential', 'require-all'] as const)
      if (!this.#flags[name]) this.#open?.attributes.set(name, 'false');
    this.#open = undefined;
  }

  #closeSet(token: Token): void {
    const opener = this.#open?.opener ?? '';
    const wanted = opener === '(' ? ')' : opener === '[' ? ']' : '';
    if (token.text !== wanted)
      throw this.#cursor.error(wanted ? `expected "${wanted}"` : `unmatched "${token.text}"`, token);
    if (this.#open?.members.length === 0) throw this.#cursor.error('the set is empty', token);
    this.#cursor.take('the end of the set');
    this.#finish();
    this.#flags = DEFAULT_FLAGS;
  }

  #attribute(token: Token): void {
    this.#cursor.take('an attribute');
    this.#forcesSets = true;
    const equals = token.text.indexOf('=');
    const [name, value] = [token.text.slice(0, equals).toLowerCase(), token.text.slice(equals + 1)];
    if (name === 'sequential' || name === 'require-all') {
      const is = parseBoolean(value);
      if (is === undefined)
        throw this.#cursor.error(`invalid value "${value}" for ${name}: expected true or false`, token);
      this.#flags = { ...this.#flags, [name]: is };
      return;
    }
    const set = this.#open ?? this.#sets.at(-1);
    if (!set) throw this.#cursor.error('expected a resource before the set attribute', token);
    set.attributes.set(name, value);
  }

  #member(token: Token): void {
    this.#cursor.take('a resource');
    const { id, qualifier } = this.#split(token);
    let open = this.#open ?? this.#begin('', qualifier);
    if (open.members.length > 0 && open.qualifier !== qualifier) {
      // All members of a set share one role or action, so a different one starts a new set of the same kind.
      this.#finish();
      open = this.#begin(open.opener, qualifier);
    }
    open.qualifier = qualifier;
    open.members.push(id);
  }

  #split(token: Token): SetMember {
    if (!token.quoted && /[()[\]{}]/.test(token.text))
      throw this.#cursor.error(`invalid resource "${token.text}": put spaces around brackets`, token);
    const colon = token.text.lastIndexOf(':');
    // A number after the colon is not a role or action: old configurations name clone instances that way.
    if (colon < 0 || /^\d+$/.test(token.text.slice(colon + 1))) return { id: token.text };
    const [id, given] = [token.text.slice(0, colon), token.text.slice(colon + 1)];
    const allowed = this.#syntax.qualifier === 'role' ? ROLES : ACTIONS;
    const known = allowed.find((each) => each.toLowerCase() === given.toLowerCase());
    if (!known || id === '')
      throw this.#cursor.error(
        `invalid ${this.#syntax.qualifier} "${given}": expected one of ${allowed.join(', ')}`,
        token,
      );
    return { id, qualifier: known };
  }

  #result(begin: Token | undefined): WrittenSets {
    const members = this.#sets.flatMap((set) =>
      set.members.map(
        (id): SetMember => ({ id, ...(set.qualifier === undefined ? {} : { qualifier: set.qualifier }) }),
      ),
    );
    if (members.length === 0) throw this.#cursor.error('a resource is missing', begin);
    const plain = this.#sets.every((set) => set.opener === '' && set.attributes.size === 0);
    if (plain && !this.#forcesSets && members.length === this.#syntax.simpleCount)
      return { kind: 'simple', members };
    const instance = members.find(({ id }) => id.includes(':'));
    if (instance)
      throw this.#cursor.error(`a resource set cannot contain the clone instance "${instance.id}"`, begin);
    return { kind: 'sets', sets: this.#sets.map((set) => this.#toResourceSet(set)) };
  }

  #toResourceSet({ members, attributes, qualifier }: OpenSet): ResourceSet {
    const { sequential, 'require-all': requireAll, ...others } = Object.fromEntries(attributes);
    return {
      members,
      attributes: {
        ...(sequential === undefined ? {} : { sequential }),
        ...(requireAll === undefined ? {} : { 'require-all': requireAll }),
        ...(qualifier === undefined ? {} : { [this.#syntax.qualifier]: qualifier }),
        ...others,
      },
    };
  }
}
