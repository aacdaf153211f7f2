/** A line that is expanded several times with different parameter values. */
export interface Repetition {
  readonly rest: string;
  /** One callback per iteration, which sets that iteration's parameter values. */
  readonly rounds: readonly (() => void)[];
}

/** A sequence with more iterations than this is assumed to be a mistake. */
const MAX_ROUNDS = 65_536;

/** Implements keepalived's configuration parameters: `$NAME=VALUE`, `~SEQ` and `~LST`. */
export class ParameterDefinitions {
  /** Directory of the file being read (`_PWD`). */
  directory = '.';
  readonly #host: string;
  readonly #values = new Map<string, string>();

  constructor(host: string) {
    this.#host = host;
  }

  /** Records a `$NAME=VALUE` definition, which may span lines. Returns false if the line is not one. */
  define(text: string): boolean {
    const [, name, value = ''] = /^\$([A-Za-z_]\w*)[ \t]*=[ \t]*(.*)$/s.exec(text) ?? [];
    if (name === undefined) return false;
    this.#values.set(
      name,
      value
        .split('\n')
        .filter((line, _at, lines) => line !== '' || lines.length === 1)
        .join('\n'),
    );
    return true;
  }

  /**
   * Substitutes each defined parameter once, or returns undefined if none occurs. A multi-line value is substituted
   * only at the end of a line.
   */
  replace(text: string): string | undefined {
    let hasFound = false;
    const replaced = text.replace(
      /\$(?:\{([A-Za-z_]\w*)((?: +\d+)*)\}|([A-Za-z_]\w*)(?=[ \t,)]|$))/g,
      (
        whole,
        braced: string | undefined,
        args: string | undefined,
        plain: string | undefined,
        at: number,
      ) => {
        const value = this.#valueOf(braced ?? plain ?? '', args?.trim() ?? '');
        if (value === undefined || (value.includes('\n') && at + whole.length < text.length)) return whole;
        hasFound = true;
        return value;
      },
    );
    return hasFound ? replaced : undefined;
  }

  /** Parses a line that starts with `~SEQ(...)`, `~SEQx(...)` or `~LST(...)`. Undefined for other or invalid lines. */
  repeat(text: string): Repetition | undefined {
    const [, kind, inside = '', rest = ''] = /^~(SEQx?|LST)\s*\(([^)]*)\)\s*(.*)$/s.exec(text) ?? [];
    if (kind === undefined) return undefined;
    const rounds = kind === 'LST' ? listRounds(inside) : sequenceRounds(inside, kind === 'SEQx');
    return (
      rounds && {
        rest,
        rounds: rounds.map((values) => () => {
          for (const [name, value] of values) this.#values.set(name, value);
        }),
      }
    );
  }

  #valueOf(name: string, args: string): string | undefined {
    const own = this.#values.get(name);
    if (own !== undefined) return own;
    switch (name) {
      case '_PWD':
        return this.directory;
      case '_INSTANCE':
        return this.#host;
      case '_HASH':
        return '#';
      case '_BANG':
        return '!';
      // Any number in the range is valid. Use the lowest so that the import is deterministic.
      case '_RANDOM':
        return args.split(' ')[0] || '0';
      default:
        return undefined;
    }
  }
}

type Round = readonly (readonly [string, string])[];

/** Expands the `~SEQ` arguments `var, start, step, end`, of which `start` and `step` are optional. */
function sequenceRounds(inside: string, isHex: boolean): Round[] | undefined {
  const [name = '', ...words] = inside.split(',').map((each) => each.trim());
  const numbers = words.map((each) => (/^[+-]?(0x[\da-f]+|\d+)$/i.test(each) ? numberOf(each) : Number.NaN));
  const end = numbers.at(-1);
  if (!/^\w+$/.test(name) || end === undefined || numbers.length > 3 || numbers.some(Number.isNaN))
    return undefined;
  const start = numbers.length > 1 ? (numbers[0] ?? 0) : end > 0 ? 1 : -1;
  const step = numbers.length > 2 ? (numbers[1] ?? 0) : end >= start ? 1 : -1;
  const count = step === 0 ? 0 : Math.floor((end - start) / step) + 1;
  if (count < 1 || count > MAX_ROUNDS) return undefined;
  return Array.from({ length: count }, (_, at) => [
    [name, (start + at * step).toString(isHex ? 16 : 10)] as const,
  ]);
}

function numberOf(text: string): number {
  const sign = text.startsWith('-') ? -1 : 1;
  return sign * Number(text.replace(/^[+-]/, ''));
}

/** Expands the `~LST` arguments `var, a, b, c` or `{v1, v2}, {a1, a2}, {b1, b2}`. */
function listRounds(inside: string): Round[] | undefined {
  const items = [...inside.matchAll(/\{([^}]*)\}|([^,{}]+)/g)]
    .map(([, several, one]) =>
      (several ?? one ?? '').split(several === undefined ? '\0' : ',').map((each) => each.trim()),
    )
    .filter((each) => each.some((value) => value !== ''));
  const [names = [], ...values] = items;
  if (names.length === 0 || values.length === 0 || values.some(({ length }) => length !== names.length))
    return undefined;
  return values.map((each) => names.map((name, at) => [name, each[at] ?? ''] as const));
}
