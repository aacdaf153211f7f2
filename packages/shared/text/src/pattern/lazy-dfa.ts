import { contains } from './character-set.ts';
import type { Step } from './program.ts';
import type { Assertion } from './syntax.ts';

/** The class of the character next to an input position, as needed to evaluate assertions. */
type Neighbour = 'none' | 'word' | 'other';

/** A DFA state: the set of active NFA steps, with the transitions computed from it so far. */
interface DfaState {
  /** The active steps, before following transitions that consume no character. */
  readonly steps: readonly number[];
  readonly before: Neighbour;
  readonly next: Map<number, DfaState | typeof FOUND>;
}

const FOUND = 'found';
const END = -1;
/** Maximum number of cached DFA states. The cache is cleared when it is full, which bounds memory use. */
const MAX_CACHED_STATES = 500;

/**
 * A lazily built DFA that tests whether a pattern matches, without finding where. Transitions are cached, so later
 * inputs cost one lookup per character. This matters because most resources match none of the patterns in a
 * configuration.
 */
export class LazyDfa {
  readonly #steps: readonly Step[];
  readonly #states = new Map<string, DfaState>();
  #start: DfaState;

  constructor(steps: readonly Step[]) {
    this.#steps = steps;
    this.#start = this.#internState([], 'none');
  }

  matches(text: string): boolean {
    let now = this.#start;
    for (let at = 0; at < text.length;) {
      const code = text.codePointAt(at) as number;
      const next = now.next.get(code) ?? this.#computeTransition(now, code);
      if (next === FOUND) return true;
      now = next;
      at += code > 0xffff ? 2 : 1;
    }
    return (now.next.get(END) ?? this.#computeTransition(now, END)) === FOUND;
  }

  #internState(steps: readonly number[], before: Neighbour): DfaState {
    const key = `${before} ${steps.join(' ')}`;
    let known = this.#states.get(key);
    if (known === undefined) {
      if (this.#states.size >= MAX_CACHED_STATES) {
        this.#states.clear();
        this.#start = { ...this.#start, next: new Map() };
      }
      known = { steps, before, next: new Map() };
      this.#states.set(key, known);
    }
    return known;
  }

  #computeTransition(from: DfaState, code: number): DfaState | typeof FOUND {
    const after = neighbour(code);
    const reached = this.#epsilonClosure(from, after);
    let next: DfaState | typeof FOUND = FOUND;
    if (reached !== FOUND) {
      const steps = new Set<number>();
      for (const number of reached) {
        const step = this.#steps[number] as Step;
        if (step.kind === 'set' && code !== END && contains(step.set, code)) steps.add(number + 1);
      }
      next = this.#internState(
        [...steps].sort((a, b) => a - b),
        after,
      );
    }
    from.next.set(code, next);
    return next;
  }

  /** Computes the epsilon closure of a state. Step 0 is included because a match may start at any position. */
  #epsilonClosure({ steps, before }: DfaState, after: Neighbour): ReadonlySet<number> | typeof FOUND {
    const reached = new Set<number>([0, ...steps]);
    for (const number of reached) {
      const step = this.#steps[number] as Step;
      if (step.kind === 'accept') return FOUND;
      if (step.kind === 'save') reached.add(number + 1);
      else if (step.kind === 'fork') for (const to of step.to) reached.add(to);
      else if (step.kind === 'assert' && holdsBetween(step.what, before, after)) reached.add(number + 1);
    }
    return reached;
  }
}

function neighbour(code: number): Neighbour {
  if (code === END) return 'none';
  return code < 128 && /^\w$/.test(String.fromCharCode(code)) ? 'word' : 'other';
}

function holdsBetween(what: Assertion, before: Neighbour, after: Neighbour): boolean {
  switch (what) {
    case 'start':
      return before === 'none';
    case 'end':
      return after === 'none';
    case 'word':
      return (before === 'word') !== (after === 'word');
    case 'notWord':
      return (before === 'word') === (after === 'word');
    case 'wordStart':
      return before !== 'word' && after === 'word';
    case 'wordEnd':
      return before === 'word' && after !== 'word';
  }
}
