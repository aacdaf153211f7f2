import type { CharacterSet } from './character-set.ts';
import { PatternError } from './pattern-error.ts';
import type { Assertion, PatternNode } from './syntax.ts';

/** One instruction of a compiled pattern. Steps are identified by their index in the program. */
export type Step =
  | { readonly kind: 'set'; readonly set: CharacterSet }
  | { readonly kind: 'assert'; readonly what: Assertion }
  | { readonly kind: 'save'; readonly slot: number }
  | { readonly kind: 'fork'; readonly to: readonly number[] }
  | { readonly kind: 'accept' };

/** Maximum size of a program after repetitions are expanded. Matching time is proportional to it. */
const MAX_STEPS = 2000;
/** Repetitions of repetitions nest without groups, and those of an empty pattern take time without adding a step. */
const MAX_DEPTH = 1000;
const MAX_WRITES = 1_000_000;
/** Number of capture groups: `%0` to `%9`. */
export const GROUPS = 10;

/** Compiles a syntax tree. Each step except a fork continues with the next one. @throws PatternError if too large */
export function compileProgram(root: PatternNode): readonly Step[] {
  const writer = new ProgramWriter();
  writer.write({ kind: 'group', number: 0, inner: root });
  writer.emit({ kind: 'accept' });
  return writer.steps;
}

class ProgramWriter {
  readonly steps: Step[] = [];
  #depth = 0;
  #writes = 0;

  emit(step: Step): number {
    if (this.steps.length >= MAX_STEPS) throw new PatternError('pattern too large');
    return this.steps.push(step) - 1;
  }

  write(node: PatternNode): void {
    if (++this.#depth > MAX_DEPTH || ++this.#writes > MAX_WRITES) throw new PatternError('pattern too large');
    this.#expand(node);
    this.#depth--;
  }

  #expand(node: PatternNode): void {
    switch (node.kind) {
      case 'empty':
        return;
      case 'set':
      case 'assert':
        this.emit(node);
        return;
      case 'sequence':
        for (const item of node.items) this.write(item);
        return;
      case 'choice':
        this.#choice(node.items);
        return;
      case 'group':
        if (node.number < GROUPS) this.emit({ kind: 'save', slot: node.number * 2 });
        this.write(node.inner);
        if (node.number < GROUPS) this.emit({ kind: 'save', slot: node.number * 2 + 1 });
        return;
      case 'repeat':
        this.#repeat(node.inner, node.min, node.max);
    }
  }

  /** Emits a fork whose targets are filled in later. */
  #fork(): number {
    return this.emit({ kind: 'fork', to: [] });
  }

  #patchFork(fork: number, to: readonly number[]): void {
    this.steps[fork] = { kind: 'fork', to };
  }

  #choice(items: readonly PatternNode[]): void {
    const start = this.#fork();
    const begins: number[] = [];
    const ends = items.map((item) => {
      begins.push(this.steps.length);
      this.write(item);
      return this.#fork();
    });
    this.#patchFork(start, begins);
    for (const end of ends) this.#patchFork(end, [this.steps.length]);
  }

  #repeat(inner: PatternNode, min: number, max: number): void {
    for (let i = 0; i < min; i++) this.write(inner);
    if (max === Number.POSITIVE_INFINITY) {
      const loop = this.#fork();
      this.write(inner);
      this.#patchFork(this.#fork(), [loop]);
      this.#patchFork(loop, [loop + 1, this.steps.length]);
      return;
    }
    const skips: number[] = [];
    for (let i = min; i < max; i++) {
      skips.push(this.#fork());
      this.write(inner);
    }
    for (const skip of skips) this.#patchFork(skip, [skip + 1, this.steps.length]);
  }
}
