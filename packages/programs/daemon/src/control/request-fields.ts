import { codec, HoldfastError } from '@holdfast/model';

const { accepts, flag, lenient, list, number, oneOf, string, where } = codec;

/** Released clients send these with requests that do not use them. */
const TOLERATED = ['kind', 'origin', 'by', 'force', 'incarnation'];

/** Reads the fields of a request body, and throws REQUEST_INVALID for any that is malformed. */
export class RequestFields {
  readonly #record: Readonly<Record<string, unknown>>;
  readonly #read = new Set<string>();

  constructor(body: unknown) {
    if (!accepts(lenient({}), body)) refuse('the body must be an object');
    this.#record = body;
  }

  value(name: string): unknown {
    this.#read.add(name);
    return this.#record[name];
  }

  /** Refuses a field that has not been read. If a misspelt `resource` were ignored, a request would apply to all. */
  refuseOthers(): void {
    const other = Object.keys(this.#record).find(
      (name) => !this.#read.has(name) && !TOLERATED.includes(name),
    );
    if (other !== undefined) refuse(`unknown field "${other}"; expected: ${[...this.#read].join(', ')}`);
  }

  text(name: string): string {
    return this.read(name, string(1, 4096), 'a string of 1 to 4096 characters');
  }

  /** Reads an optional string as an object to spread, which is empty if the field is absent. */
  optionalText<K extends string>(name: K): { readonly [P in K]?: string } {
    if ((this.value(name) ?? null) === null) return {};
    return { [name]: this.text(name) } as { readonly [P in K]?: string };
  }

  /** Reads an optional number in the same way. */
  optionalNumber<K extends string>(name: K): { readonly [P in K]?: number } {
    if ((this.value(name) ?? null) === null) return {};
    return { [name]: this.read(name, number, 'a number') } as { readonly [P in K]?: number };
  }

  flag(name: string, fallback?: boolean): boolean {
    return this.read(name, flag, 'true or false', fallback);
  }

  count(name: string, fallback: number, most: number): number {
    const inRange = where(number, (value) => value >= 0 && value <= most);
    return this.read(name, inRange, `a number from 0 to ${most}`, fallback);
  }

  oneOf<T extends string>(name: string, choices: readonly T[]): T {
    return this.read(name, oneOf(...choices), `one of ${choices.join(', ')}`);
  }

  /** Reads an optional list of choices, as an object to spread. */
  optionalChoices<K extends string, T extends string>(
    name: K,
    choices: readonly T[],
  ): { readonly [P in K]?: readonly T[] } {
    if ((this.value(name) ?? null) === null) return {};
    const chosen = this.read(name, list(oneOf(...choices), 1000), `a list of ${choices.join(', ')}`);
    return { [name]: chosen } as { readonly [P in K]?: readonly T[] };
  }

  list(name: string, most: number): readonly unknown[] {
    return this.read(name, list(codec.anything, most), `a list of at most ${most} items`);
  }

  texts(name: string): readonly string[] {
    return this.read(name, list(string(0, Infinity), 1000), 'a list of strings');
  }

  read<T>(name: string, shape: codec.Codec<T>, expected: string, fallback?: T): T {
    const value = this.value(name) ?? fallback;
    return accepts(shape, value) ? value : refuse(`"${name}" must be ${expected}`);
  }
}

function refuse(problem: string): never {
  throw new HoldfastError('REQUEST_INVALID', { problem });
}
