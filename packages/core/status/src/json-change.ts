import { assert } from '@holdfast/ports';

/** Turns one JSON value into another: replaces it, changes or deletes (null) fields, or assembles a new array. */
export type JsonChange =
  | { readonly to: unknown }
  | { readonly fields: readonly (readonly [name: string, change: JsonChange | null])[] }
  | { readonly pieces: readonly Piece[] };

/** A part of the new array: a run of old elements, a changed old element, or a new element. */
type Piece =
  | { readonly at: number; count: number }
  | { readonly at: number; readonly change: JsonChange }
  | { readonly to: unknown };

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns the change from `before` to `after`, or undefined if they are equal. A field that is undefined counts as
 * absent. The change refers to parts of `after`.
 */
export function changeBetween(before: unknown, after: unknown): JsonChange | undefined {
  if (before === after) return undefined;
  if (Array.isArray(before) && Array.isArray(after)) return arrayChange(before, after);
  if (!isObject(before) || !isObject(after)) return { to: after };
  const fields: [string, JsonChange | null][] = [];
  for (const name of Object.keys(before)) if (fieldOf(after, name) === undefined) fields.push([name, null]);
  for (const name of Object.keys(after)) {
    const change = after[name] === undefined ? undefined : changeBetween(fieldOf(before, name), after[name]);
    if (change) fields.push([name, change]);
  }
  return fields.length === 0 ? undefined : { fields };
}

function arrayChange(before: readonly unknown[], after: readonly unknown[]): JsonChange | undefined {
  const pieces: Piece[] = [];
  let positions: Map<unknown, number> | undefined;
  let next = 0;
  let isSame = before.length === after.length;
  for (const [index, element] of after.entries()) {
    const key = keyOf(element);
    let at: number | undefined = next;
    if (next >= before.length || keyOf(before[next]) !== key) {
      positions ??= new Map(before.map((each, position) => [keyOf(each), position]));
      at = positions.get(key);
    }
    if (at === undefined) {
      isSame = false;
      pieces.push({ to: element });
      continue;
    }
    const change = changeBetween(before[at], element);
    const last = pieces.at(-1);
    if (change) pieces.push({ at, change });
    else if (last && 'count' in last && at === next) last.count++;
    else pieces.push({ at, count: 1 });
    isSame &&= !change && at === index;
    next = at + 1;
  }
  return isSame ? undefined : { pieces };
}

/** Identifies an element of an array after others were inserted or removed. A bad key only makes the change larger. */
function keyOf(element: unknown): unknown {
  return isObject(element) ? (element.id ?? element.name ?? element.member) : element;
}

/**
 * Returns the changed value, which shares its unchanged parts with `before`.
 *
 * @throws Error if the change is malformed, or does not fit the shape of `before`
 */
export function applyChange(before: unknown, change: JsonChange): unknown {
  if ('to' in change) return change.to;
  if ('fields' in change) {
    assert(isObject(before), 'only an object has fields to change');
    const fields = new Map(Object.entries(before));
    for (const [name, each] of change.fields) {
      if (each === null) fields.delete(name);
      else fields.set(name, applyChange(fields.get(name), each));
    }
    return Object.fromEntries(fields);
  }
  assert(Array.isArray(before), 'only an array has elements to change');
  const after: unknown[] = [];
  for (const piece of change.pieces) {
    if ('to' in piece) {
      after.push(piece.to);
      continue;
    }
    const end = piece.at + ('count' in piece ? piece.count : 1);
    assert(piece.at >= 0 && end <= before.length, 'a change refers only to elements that exist');
    if ('change' in piece) after.push(applyChange(before[piece.at], piece.change));
    else for (let at = piece.at; at < end; at++) after.push(before[at]);
  }
  return after;
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function fieldOf(value: Fields, name: string): unknown {
  return Object.hasOwn(value, name) ? value[name] : undefined;
}
