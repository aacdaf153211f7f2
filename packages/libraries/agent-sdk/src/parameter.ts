import { parseBoolean, parseDurationMs } from '@holdfast/model';
import { NotConfiguredError } from './exit-code.ts';

/** Options common to all parameter types. */
export interface ParameterOptions {
  /** One-line description. */
  readonly text: string;
  /** Full description. @default text */
  readonly longText?: string;
  readonly required?: boolean;
  /** The combined values of the parameters in a unique group must differ between resources. */
  readonly uniqueGroup?: string;
  /** Whether a change can be applied by `reload`, without a restart. */
  readonly reloadable?: boolean;
}

/** A parameter of an agent, with the type its value has in the agent's code. */
export interface Parameter<Value> {
  readonly options: ParameterOptions;
  /** Type named in the meta-data. */
  readonly type: 'string' | 'integer' | 'boolean' | 'time' | 'select';
  /** Default value as written in the meta-data. */
  readonly default: string | undefined;
  readonly choices: readonly string[];
  /** Parses a value. @throws NotConfiguredError, to which the caller adds the parameter name */
  readonly read: (text: string) => Value;
}

/** Parameters by name. */
export type Parameters = Readonly<Record<string, Parameter<unknown>>>;

/** Values of parameters, by name, as the agent's code sees them. */
export type ParameterValues<P extends Parameters> = {
  readonly [Name in keyof P]: P[Name] extends Parameter<infer Value> ? Value : never;
};

type Given<Default> = ParameterOptions & ({ readonly required: true } | { readonly default: Default });

function make<Value>(
  type: Parameter<Value>['type'],
  options: ParameterOptions & { readonly default?: unknown },
  more: { read: (text: string) => Value; format?: (value: Value) => string; choices?: readonly string[] },
): Parameter<Value> {
  const format = more.format ?? String;
  const value = options.default as Value | undefined;
  return {
    type,
    options,
    default: value === undefined ? undefined : format(value),
    choices: more.choices ?? [],
    read: more.read,
  };
}

/** Defines a string parameter. */
export function string(options: Given<string>): Parameter<string>;
export function string(options: ParameterOptions): Parameter<string | undefined>;
export function string(options: ParameterOptions): Parameter<string> {
  return make('string', options, { read: (text) => text });
}

/** Defines an integer parameter with optional bounds. */
export function integer(options: Given<number> & Bounds): Parameter<number>;
export function integer(options: ParameterOptions & Bounds): Parameter<number | undefined>;
export function integer(options: ParameterOptions & Bounds): Parameter<number> {
  return make('integer', options, {
    read: (text) => {
      const value = /^[+-]?\d+$/.test(text.trim()) ? Number(text) : Number.NaN;
      if (!Number.isSafeInteger(value)) throw new NotConfiguredError(`"${text}" is not an integer`);
      const { min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER } = options;
      if (value < min || value > max)
        throw new NotConfiguredError(`${value} is not between ${min} and ${max}`);
      return value;
    },
  });
}

interface Bounds {
  readonly min?: number;
  readonly max?: number;
}

/** Defines a boolean parameter that accepts the same spellings as the OCF shell agents. */
export function boolean(options: Given<boolean>): Parameter<boolean>;
export function boolean(options: ParameterOptions): Parameter<boolean | undefined>;
export function boolean(options: ParameterOptions): Parameter<boolean> {
  return make('boolean', options, {
    read: (text) => {
      const value = parseBoolean(text);
      if (value === undefined) throw new NotConfiguredError(`"${text}" is not a boolean`);
      return value;
    },
  });
}

/** Defines a duration parameter (`10s`, `500ms`; a bare number is seconds). Its value is in milliseconds. */
export function time(options: Given<number>): Parameter<number>;
export function time(options: ParameterOptions): Parameter<number | undefined>;
export function time(options: ParameterOptions): Parameter<number> {
  return make('time', options, {
    format: formatTime,
    read: (text) => {
      const ms = parseDurationMs(text);
      if (ms === undefined) throw new NotConfiguredError(`"${text}" is not a duration`);
      return ms;
    },
  });
}

/** Formats a duration for the meta-data. */
export function formatTime(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

/** Defines a parameter whose value is one of the given strings. */
export function select<const Choice extends string>(
  choices: readonly Choice[],
  options: Given<Choice>,
): Parameter<Choice>;
export function select<const Choice extends string>(
  choices: readonly Choice[],
  options: ParameterOptions,
): Parameter<Choice | undefined>;
export function select<const Choice extends string>(
  choices: readonly Choice[],
  options: ParameterOptions,
): Parameter<Choice> {
  return make('select', options, {
    choices,
    read: (text) => {
      const found = choices.find((choice) => choice === text.trim());
      if (found === undefined) throw new NotConfiguredError(`"${text}" is not one of ${choices.join(', ')}`);
      return found;
    },
  });
}

/** Parses all parameters. An empty string counts as unset. @throws NotConfiguredError naming the parameter */
export function readParameters<P extends Parameters>(
  parameters: P,
  text: (name: string) => string | undefined,
): ParameterValues<P> {
  const values: Record<string, unknown> = {};
  for (const [name, parameter] of Object.entries(parameters)) {
    const given = text(name) || parameter.default;
    if (given === undefined) {
      if (parameter.options.required) throw new NotConfiguredError(`parameter ${name} is required`);
      values[name] = undefined;
      continue;
    }
    try {
      values[name] = parameter.read(given);
    } catch (error) {
      if (error instanceof NotConfiguredError)
        throw new NotConfiguredError(`parameter ${name}: ${error.message}`);
      throw error;
    }
  }
  return values as ParameterValues<P>;
}
