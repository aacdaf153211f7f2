import { contains } from './character-set.ts';
import { LazyDfa } from './lazy-dfa.ts';
import { PatternError } from './pattern-error.ts';
import { compileProgram, GROUPS, type Step } from './program.ts';
import { type Assertion, parsePattern } from './syntax.ts';

/** Start and end offset of each capture group; -1 if the group did not participate in the match. */
type Slots = readonly number[];

const NO_SLOTS: Slots = new Array<number>(GROUPS * 2).fill(-1);
/** How many times a better thread may replace another at the same step and input position. Bounds the run time. */
const MAX_THREAD_REPLACEMENTS = 4;

/** The NFA threads that are active at one input position, at most one per step. */
interface Threads {
  readonly steps: number[];
  readonly slots: (Slots | undefined)[];
  readonly tries: Uint8Array;
}

/**
 * A POSIX extended regular expression, as used by `rsc-pattern`. All NFA threads advance in lockstep, so the run time
 * is proportional to input length times pattern size and no pattern can stall the cluster. Matching is
 * leftmost-longest, and earlier groups are as long as possible. RE2 and its ports capture different groups, and reject
 * or misread patterns that the C library accepts (`a{,2}`, `\<`, `a**`).
 */
export class Pattern {
  readonly #steps: readonly Step[];
  readonly #dfa: LazyDfa;

  private constructor(steps: readonly Step[]) {
    this.#steps = steps;
    this.#dfa = new LazyDfa(steps);
  }

  /** Compiles a pattern, or returns the reason why it is invalid. */
  static parse(text: string): Pattern | { readonly problem: string } {
    try {
      return new Pattern(compileProgram(parsePattern(text)));
    } catch (error) {
      if (error instanceof PatternError) return { problem: error.message };
      throw error;
    }
  }

  /** Returns whether the pattern matches anywhere in `text`. */
  test(text: string): boolean {
    return this.#dfa.matches(text);
  }

  /** Returns the first match and its first nine groups. A group that did not participate is empty. */
  match(text: string): readonly string[] | undefined {
    if (!this.test(text)) return undefined;
    const chars = [...text];
    let best: Slots | undefined;
    let now = this.#emptyThreads();
    let next = this.#emptyThreads();
    for (let at = 0; at <= chars.length; at++) {
      if (best === undefined) this.#addThread(now, 0, NO_SLOTS, chars, at);
      if (now.steps.length === 0) break;
      const code = chars[at]?.codePointAt(0) ?? -1;
      for (const number of now.steps) {
        const step = this.#steps[number] as Step;
        const slots = now.slots[number] as Slots;
        if (step.kind === 'accept') {
          if (best === undefined || isBetter(slots, best)) best = slots;
        } else if (step.kind === 'set' && code >= 0 && contains(step.set, code)) {
          this.#addThread(next, number + 1, slots, chars, at + 1);
        }
      }
      [now, next] = [next, now];
      for (const number of next.steps) next.slots[number] = undefined;
      next.steps.length = 0;
      next.tries.fill(0);
    }
    if (best === undefined) return undefined;
    const found = best;
    return Array.from({ length: GROUPS }, (_unused, group) => {
      const [from = -1, to = -1] = [found[group * 2], found[group * 2 + 1]];
      return from < 0 || to < 0 ? '' : chars.slice(from, to).join('');
    });
  }

  #emptyThreads(): Threads {
    const count = this.#steps.length;
    return { steps: [], slots: new Array<undefined>(count).fill(undefined), tries: new Uint8Array(count) };
  }

  /** Adds a thread at step `first`, and at every step reachable from it without consuming a character. */
  #addThread(threads: Threads, first: number, start: Slots, chars: readonly string[], at: number): void {
    const pending: { number: number; slots: Slots }[] = [{ number: first, slots: start }];
    for (let thread = pending.pop(); thread !== undefined; thread = pending.pop()) {
      const { number, slots } = thread;
      const known = threads.slots[number];
      if (known !== undefined && !isBetter(slots, known)) continue;
      if ((threads.tries[number] as number) > MAX_THREAD_REPLACEMENTS) continue;
      threads.tries[number] = (threads.tries[number] as number) + 1;
      if (known === undefined) threads.steps.push(number);
      threads.slots[number] = slots;
      const step = this.#steps[number] as Step;
      switch (step.kind) {
        case 'save':
          pending.push({ number: number + 1, slots: slots.with(step.slot, at) });
          break;
        case 'assert':
          if (holds(step.what, chars, at)) pending.push({ number: number + 1, slots });
          break;
        case 'fork':
          for (let i = step.to.length - 1; i >= 0; i--) pending.push({ number: step.to[i] as number, slots });
      }
    }
  }
}

/** Returns whether `a` starts earlier or is longer than `b` in the first group that differs. */
function isBetter(a: Slots, b: Slots): boolean {
  for (let i = 0; i < a.length; i++) {
    const x = a[i] as number;
    const y = b[i] as number;
    if (x === y) continue;
    if (x < 0 || y < 0) return y < 0;
    return i % 2 === 0 ? x < y : x > y;
  }
  return false;
}

function isWord(char: string | undefined): boolean {
  return char !== undefined && /^\w$/.test(char);
}

function holds(what: Assertion, chars: readonly string[], at: number): boolean {
  const before = isWord(chars[at - 1]);
  const after = isWord(chars[at]);
  switch (what) {
    case 'start':
      return at === 0;
    case 'end':
      return at === chars.length;
    case 'word':
      return before !== after;
    case 'notWord':
      return before === after;
    case 'wordStart':
      return !before && after;
    case 'wordEnd':
      return before && !after;
  }
}
