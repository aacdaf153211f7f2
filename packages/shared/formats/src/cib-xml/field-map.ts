import type { XmlShape } from './xml-tag.ts';

/** The index of each field's attribute in a tag, or -1 if it is absent. */
export type FieldIndexes<Field extends string> = Readonly<Record<Field, number>>;

/** Maps the attribute positions of one tag shape to the fields of a record. */
export class FieldMap<Field extends string> {
  readonly places: FieldIndexes<Field>;
  readonly #rest: readonly { readonly name: string; readonly place: number }[];
  #last: { readonly values: readonly string[]; readonly extra: Readonly<Record<string, string>> } | undefined;

  constructor(shape: XmlShape, fields: Readonly<Record<Field, string>>) {
    const { names } = shape;
    const places = {} as Record<Field, number>;
    for (const field in fields) places[field] = names.indexOf(fields[field]);
    this.places = places;
    const known = new Set<string>(Object.values(fields));
    this.#rest = names.map((name, place) => ({ name, place })).filter(({ name }) => !known.has(name));
  }

  /** Returns the attributes that have no field. Consecutive records with equal values share one object. */
  extra(values: readonly string[]): Readonly<Record<string, string>> | undefined {
    if (this.#rest.length === 0) return undefined;
    const last = this.#last?.values;
    if (last === undefined || !this.#isSame(values, last)) {
      this.#last = {
        values: this.#rest.map(({ place }) => values[place] as string),
        extra: Object.fromEntries(this.#rest.map(({ name, place }) => [name, values[place] as string])),
      };
    }
    return this.#last?.extra;
  }

  #isSame(values: readonly string[], last: readonly string[]): boolean {
    let index = 0;
    for (const { place } of this.#rest) if (values[place] !== last[index++]) return false;
    return true;
  }
}

/** A cache of field maps by tag shape, filled on demand. */
export class FieldMapCache<Field extends string> {
  readonly #fields: Readonly<Record<Field, string>>;
  readonly #known = new WeakMap<XmlShape, FieldMap<Field>>();
  #shape: XmlShape | undefined;
  #fieldMap: FieldMap<Field> | undefined;

  constructor(fields: Readonly<Record<Field, string>>) {
    this.#fields = fields;
  }

  of(shape: XmlShape): FieldMap<Field> {
    if (shape === this.#shape) return this.#fieldMap as FieldMap<Field>;
    let fieldMap = this.#known.get(shape);
    if (fieldMap === undefined) {
      fieldMap = new FieldMap(shape, this.#fields);
      this.#known.set(shape, fieldMap);
    }
    this.#shape = shape;
    this.#fieldMap = fieldMap;
    return fieldMap;
  }
}
