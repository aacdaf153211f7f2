import { LIMITS } from '../limits.ts';

/** Thrown when a JSON value has the wrong shape. `path` is built up as the error propagates. */
export class DecodeError extends Error {
  override readonly name = 'DecodeProblem';
  readonly problem: string;
  path = '';

  constructor(problem: string) {
    super(problem);
    this.problem = problem;
  }

  /** Prepends a field name or array index to the path. */
  within(step: string | number): this {
    const own = typeof step === 'number' ? `[${step}]` : `.${step}`;
    this.path = own + this.path;
    return this;
  }
}

/** Thrown when a JSON value has the right shape, but is too large. */
export class LimitError extends DecodeError {}

/** Encodes a value as plain JSON with a fixed key order, and validates and decodes such JSON. */
export interface Codec<T> {
  encode(value: T): unknown;
  /** @throws DecodeError if the JSON has the wrong shape. `depth` is the current object nesting depth. */
  decode(json: unknown, depth: number): T;
}

export interface OptionalCodec<T> extends Codec<T> {
  readonly optional: true;
}

type FieldCodec<T, K extends keyof T> =
  Record<string, never> extends Pick<T, K> ? OptionalCodec<Exclude<T[K], undefined>> : Codec<T[K]>;

/** One codec for each field of `T`. Their order determines the key order in the JSON. */
export type Fields<T> = { readonly [K in keyof T]-?: FieldCodec<T, K> };

const identity = (value: unknown): unknown => value;

/** Returns a codec for a value that needs no conversion. `problem` is the error message if `test` fails. */
export function scalar<T>(problem: string, test: (json: unknown) => boolean): Codec<T> {
  return {
    encode: identity,
    decode(json) {
      if (!test(json)) throw new DecodeError(problem);
      return json as T;
    },
  };
}

/** Adds a condition to a codec. */
export function where<T>(codec: Codec<T>, test: (value: T) => boolean, problem = 'is not valid'): Codec<T> {
  return {
    encode: codec.encode,
    decode(json, depth) {
      const value = codec.decode(json, depth);
      if (!test(value)) throw new DecodeError(problem);
      return value;
    },
  };
}

/** A string of `min` to `max` characters. */
export function string(min: number, max: number): Codec<string> {
  return {
    encode: identity,
    decode(json) {
      if (typeof json !== 'string' || json.length < min) throw new DecodeError('must be a string');
      if (json.length > max) throw new LimitError(`is longer than ${max} characters`);
      return json;
    },
  };
}

/** A string of at most `LIMITS.valueLength` characters. */
export const text = string(0, LIMITS.valueLength);

export const flag = scalar<boolean>('must be true or false', (json) => typeof json === 'boolean');

/** Any JSON value. */
export const anything: Codec<unknown> = { encode: identity, decode: identity };

export const number = scalar<number>('must be a number', Number.isFinite);

/** An integer from 0 to 2^53-1. */
export const count = scalar<number>(
  'must be a non-negative integer',
  (json) => Number.isSafeInteger(json) && (json as number) >= 0,
);

/** Exactly one of the given values. */
export function oneOf<T extends string | boolean | null>(...allowed: readonly T[]): Codec<T> {
  return scalar(`must be one of ${allowed.join(', ')}`, (json) => allowed.includes(json as T));
}

export function nullable<T>(codec: Codec<T>): Codec<T | null> {
  return {
    encode: (value) => (value === null ? null : codec.encode(value)),
    decode: (json, depth) => (json === null ? null : codec.decode(json, depth)),
  };
}

/** Marks a field as optional. */
export function optional<T>(codec: Codec<T>): OptionalCodec<T> {
  return { encode: codec.encode, decode: codec.decode, optional: true };
}

/** Returns a codec for an array of at most `limit` entries. */
export function list<T>(codec: Codec<T>, limit: number = LIMITS.listLength): Codec<readonly T[]> {
  return {
    encode: (value) => value.map((each) => codec.encode(each)),
    decode(json, depth) {
      if (!Array.isArray(json)) throw new DecodeError('must be a list');
      if (json.length > limit) throw new LimitError(`has more than ${limit} entries`);
      return json.map((each: unknown, index) => stepInto(codec, each, depth, index));
    },
  };
}

/** Returns a codec for a map of at most `limit` entries. Values are validated in place, and never converted. */
export function record<T>(
  codec: Codec<T>,
  limit: number = LIMITS.listLength,
): Codec<Readonly<Record<string, T>>> {
  return {
    encode: identity,
    decode(json, depth) {
      const source = plainObject(json);
      const names = Object.keys(source);
      if (names.length > limit) throw new LimitError(`has more than ${limit} entries`);
      for (const name of names) stepInto(codec, source[name], depth, name);
      return source as Readonly<Record<string, T>>;
    },
  };
}

/** A map of strings to strings. Key order is preserved because it is the display order. */
export const textRecord: Codec<Readonly<Record<string, string>>> = {
  encode: identity,
  decode: (json, depth) => ({ ...record(text).decode(json, depth) }),
};

type Decoded<C> = C extends Codec<infer T> ? T : never;
type OptionalNames<F> = { [K in keyof F]: F[K] extends { readonly optional: true } ? K : never }[keyof F];
type DecodedFields<F> = { readonly [K in Exclude<keyof F, OptionalNames<F>>]: Decoded<F[K]> } & {
  readonly [K in OptionalNames<F>]?: Decoded<F[K]>;
};

/**
 * Returns a codec for an object in a message from a peer. Unknown fields are kept, because the peer may be newer.
 * Fields are validated in place, and never converted.
 */
export function lenient<F extends Record<string, Codec<unknown>>>(fields: F): Codec<DecodedFields<F>> {
  const entries = Object.entries(fields).map(([name, codec]) => ({
    name,
    codec,
    isOptional: 'optional' in codec,
  }));
  return {
    encode: identity,
    decode(json, depth) {
      const source = plainObject(json);
      for (const { name, codec, isOptional } of entries) {
        const each = source[name];
        if (each !== undefined) stepInto(codec, each, depth + 1, name);
        else if (!isOptional) throw new DecodeError('is missing').within(name);
      }
      return source as never;
    },
  };
}

/** Returns a codec for an object. Rejects unknown fields, so that a newer version's data is never half understood. */
export function object<T extends object>(fields: Fields<T>): Codec<T> {
  const names = Object.keys(fields) as (keyof T & string)[];
  const known = new Set<string>(names);
  return {
    encode(value) {
      const json: Record<string, unknown> = {};
      for (const name of names) {
        const each = value[name];
        if (each !== undefined) json[name] = (fields[name] as Codec<unknown>).encode(each);
      }
      return json;
    },
    decode(json, depth) {
      if (depth > LIMITS.nesting * 3) throw new DecodeError('is nested too deeply');
      const source = plainObject(json);
      for (const name of Object.keys(source))
        if (!known.has(name)) throw new DecodeError('is not a known field').within(name);
      const result: Record<string, unknown> = {};
      for (const name of names) {
        const codec = fields[name] as Codec<unknown> & { optional?: true };
        const each = source[name];
        if (each !== undefined) result[name] = stepInto(codec, each, depth + 1, name);
        else if (!codec.optional) throw new DecodeError('is missing').within(name);
      }
      return result as T;
    },
  };
}

/** Returns a codec for a union that is discriminated by its `kind` field. */
export function byKind<T extends { readonly kind: string }>(
  variants: { readonly [K in T['kind']]: Codec<Extract<T, { readonly kind: K }>> },
): Codec<T> {
  return byField('kind', variants) as Codec<T>;
}

/** Returns a codec for a union that is discriminated by the field `name`. */
export function byField(name: string, variants: Readonly<Record<string, Codec<unknown>>>): Codec<unknown> {
  const table = new Map(Object.entries(variants));
  const find = (value: unknown): Codec<unknown> => {
    const codec = table.get(plainObject(value)[name] as string);
    if (!codec) throw new DecodeError(`must be one of ${[...table.keys()].join(', ')}`).within(name);
    return codec;
  };
  return {
    encode: (value) => find(value).encode(value),
    decode: (json, depth) => find(json).decode(json, depth),
  };
}

/** True if the JSON has the shape that the codec describes. */
export function accepts<T>(codec: Codec<T>, json: unknown): json is T {
  try {
    codec.decode(json, 0);
    return true;
  } catch (error) {
    if (error instanceof DecodeError) return false;
    throw error;
  }
}

/** Returns a codec that is resolved on use, for recursive types. */
export function lazy<T>(codec: () => Codec<T>): Codec<T> {
  return { encode: (value) => codec().encode(value), decode: (json, depth) => codec().decode(json, depth) };
}

function stepInto<T>(codec: Codec<T>, json: unknown, depth: number, step: string | number): T {
  try {
    return codec.decode(json, depth);
  } catch (error) {
    throw error instanceof DecodeError ? error.within(step) : error;
  }
}

function plainObject(json: unknown): Readonly<Record<string, unknown>> {
  if (typeof json !== 'object' || json === null || Array.isArray(json))
    throw new DecodeError('must be an object');
  return json as Readonly<Record<string, unknown>>;
}
