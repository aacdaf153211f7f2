import { type AttributeBlock, isSecretName, type NameValue, withTimerSuperseded } from '@holdfast/model';
import { usageError } from './pcs-arguments.ts';

/** A name and its value. A null value means that the name is to be removed. */
export type Pair = readonly [string, string | null];

/** Parses `NAME=VALUE` arguments, keeping their order. @throws HoldfastError USAGE */
export function pairsOf(args: readonly string[]): Pair[] {
  const pairs = new Map<string, string | null>();
  for (const arg of args) {
    const at = arg.indexOf('=');
    if (at <= 0) throw usageError(`invalid argument "${arg}": expected NAME=VALUE`);
    const [name, value] = [arg.slice(0, at), arg.slice(at + 1) || null];
    if (pairs.has(name) && pairs.get(name) !== value)
      throw usageError(
        `"${name}" has two values${isSecretName(name) ? '' : `: ${pairs.get(name) ?? '""'} and ${value ?? '""'}`}`,
      );
    pairs.set(name, value);
  }
  return [...pairs];
}

/** Sorts pairs by name, as pcs does in most new sets. */
export function byName(pairs: readonly Pair[]): readonly Pair[] {
  return pairs.toSorted(([a], [b]) => (a < b ? -1 : 1));
}

/** Parses `NAME=VALUE` arguments into a record, without empty values. @throws HoldfastError USAGE */
export function valuesOf(args: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    pairsOf(args).flatMap(([name, value]) => (value === null ? [] : [[name, value]])),
  );
}

/** Rejects any option name that is not in `known`. @throws HoldfastError USAGE */
export function refuseUnknownOptions(what: string, names: Iterable<string>, known: readonly string[]): void {
  for (const name of names)
    if (!known.includes(name))
      throw usageError(`unknown option "${name}" for ${what}: expected one of ${known.join(', ')}`);
}

/** Creates an attribute set from the pairs, or none if no pair has a value. */
export function newBlock(pairs: readonly Pair[]): AttributeBlock[] {
  return assignPairs([], pairs);
}

/** Sets and removes nvpairs in the first set, as pcs does. Keeps an emptied set, but creates no empty one. */
export function assignPairs(blocks: readonly AttributeBlock[], pairs: readonly Pair[]): AttributeBlock[] {
  const given = pairs.flatMap(([name, value]): NameValue[] => (value === null ? [] : [{ name, value }]));
  const [first, ...others] = blocks;
  if (first === undefined) return given.length === 0 ? [] : [{ rules: [], pairs: given }];
  const removed = new Set(pairs.flatMap(([name, value]) => (value === null ? [name] : [])));
  const names = pairs.map(([name]) => name);
  const kept = withTimerSuperseded(first, names).pairs.flatMap((each): NameValue[] => {
    if (removed.has(each.name ?? '')) return [];
    const value = given.find(({ name }) => name === each.name)?.value;
    return [value === undefined ? each : { ...each, value }];
  });
  const added = given.filter(({ name }) => !kept.some((each) => each.name === name));
  return [{ ...first, pairs: [...kept, ...added] }, ...others];
}

/** Rejects empty values in a new object, which has nothing to remove. @throws HoldfastError USAGE */
export function refuseEmpty(pairs: readonly Pair[]): readonly Pair[] {
  const empty = pairs.find(([, value]) => value === null);
  if (empty) throw usageError(`${empty[0]} has no value`);
  return pairs;
}

/** Rejects utilization values that are not integers. @throws HoldfastError USAGE */
export function refuseNonIntegers(pairs: readonly Pair[]): void {
  const wrong = pairs.find(([, value]) => value !== null && !/^-?\d+$/.test(value));
  if (wrong) throw usageError(`invalid value "${wrong[1]}" for ${wrong[0]}: expected an integer`);
}
