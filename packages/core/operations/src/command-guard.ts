import type { FencingToken } from '@holdfast/protocol';

/** Rejects commands that are older than the newest one that this node has obeyed (rule 7, S6). */
export class CommandGuard {
  #term = 0;
  #transition = 0;
  #configIndex = 0;

  /** Returns why a command with this token must be refused, or null. */
  refuse(token: FencingToken, incarnation: number): string | null {
    if (token.incarnation !== incarnation) return 'the command is for another incarnation of this node';
    if (this.#isOlder(token.term, token.transition)) return 'superseded by a newer leader or transition';
    if (token.configIndex < this.#configIndex) return 'superseded by a newer configuration';
    return null;
  }

  /** Returns true if a later leader than this token's has been obeyed. The later one plans from the state it finds. */
  isOfOldLeader({ term }: FencingToken): boolean {
    return term < this.#term;
  }

  /** Raises the fencing token, which voids older commands. Returns whether the token is newer than all before it. */
  raise(term: number, transition: number, configIndex = 0): boolean {
    this.#configIndex = Math.max(this.#configIndex, configIndex);
    if (term < this.#term || (term === this.#term && transition <= this.#transition)) return false;
    this.#term = term;
    this.#transition = transition;
    return true;
  }

  /** The newest (term, transition) obeyed. */
  get obeyed(): { readonly term: number; readonly transition: number } {
    return { term: this.#term, transition: this.#transition };
  }

  #isOlder(term: number, transition: number): boolean {
    return term < this.#term || (term === this.#term && transition < this.#transition);
  }
}
