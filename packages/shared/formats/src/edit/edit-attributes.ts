import { type AttributeBlock, type NameValue, withTimerSuperseded } from '@holdfast/model';

/** Optional ids that select one block and one pair among several with the same name. */
export interface PairIds {
  readonly set?: string | undefined;
  readonly pair?: string | undefined;
}

/**
 * Sets a name in a list of blocks, or removes it if `value` is null. Updates the unconditional block that has the name,
 * or else the first unconditional block, or else adds a block. A block that becomes empty is removed unless its id is
 * referenced (`isReferredTo`). `ids` selects the block and pair to change, and names newly created ones.
 */
export function setInBlocks(
  blocks: readonly AttributeBlock[],
  name: string,
  value: string | null,
  isReferredTo: (id: string) => boolean = () => false,
  ids: PairIds = {},
): readonly AttributeBlock[] {
  const found = findPair(blocks, name, ids);
  if (value === null)
    return blocks.flatMap((each) => {
      if (each !== found?.block) return [each];
      const rest = { ...each, pairs: each.pairs.filter((pair) => !isSelectedPair(pair, name, ids)) };
      const isNeeded = rest.pairs.length > 0 || (rest.id !== undefined && isReferredTo(rest.id));
      return isNeeded ? [rest] : [];
    });
  const target = found?.block ?? blocks.find((each) => isSelectedBlock(each, ids));
  const set = ids.set === undefined ? {} : { id: ids.set };
  if (!target) return [...blocks, assigned({ ...set, rules: [], pairs: [] }, name, value, ids)];
  return blocks.map((each) =>
    each === target ? assigned(withTimerSuperseded(each, [name]), name, value, ids) : each,
  );
}

/** Finds the first pair with this name in the unconditional blocks, or in the block selected by `ids`. */
export function findPair(
  blocks: readonly AttributeBlock[],
  name: string | undefined,
  ids: PairIds = {},
): { readonly block: AttributeBlock; readonly pair: NameValue } | undefined {
  for (const block of blocks) {
    const pair = isSelectedBlock(block, ids)
      ? block.pairs.find((each) => isSelectedPair(each, name, ids))
      : undefined;
    if (pair) return { block, pair };
  }
  return undefined;
}

/** Returns the value of a name in the unconditional blocks, or undefined if it is not set. */
export function findInBlocks(blocks: readonly AttributeBlock[], name: string): string | undefined {
  return findPair(blocks, name)?.pair.value;
}

/**
 * Merges the pairs of `from` into `into`. `currentName` maps aliases to the current name, so that a value set under an
 * alias is replaced instead of duplicated.
 */
export function mergeBlocks(
  into: AttributeBlock,
  from: AttributeBlock,
  currentName: (name: string) => string = (name) => name,
): AttributeBlock {
  const given = new Set(from.pairs.flatMap(({ name }) => (name === undefined ? [] : [name])));
  const current = new Set([...given].map(currentName));
  const isReplaced = (name: string | undefined): boolean =>
    name !== undefined && !given.has(name) && current.has(currentName(name));
  const pairs = into.pairs.filter(({ name }) => !isReplaced(name));
  let merged = withTimerSuperseded({ ...into, pairs }, [...given]);
  for (const pair of from.pairs)
    merged =
      pair.name !== undefined && pair.value !== undefined
        ? assigned(merged, pair.name, pair.value)
        : { ...merged, pairs: [...merged.pairs, pair] };
  return from.comments ? { ...merged, comments: from.comments } : merged;
}

/** Returns whether a block has its own pairs, and applies them without a rule. */
export function isUnconditional(block: AttributeBlock): boolean {
  return block.rules.length === 0 && block.idRef === undefined;
}

/** Returns whether to search a block. A block selected by id is searched even if it has rules. */
function isSelectedBlock(block: AttributeBlock, { set }: PairIds): boolean {
  return set === undefined ? isUnconditional(block) : block.id === set;
}

function isSelectedPair(each: NameValue, name: string | undefined, { pair }: PairIds): boolean {
  return (name === undefined || each.name === name) && (pair === undefined || each.id === pair);
}

function assigned(block: AttributeBlock, name: string, value: string, ids: PairIds = {}): AttributeBlock {
  const id = ids.pair === undefined ? {} : { id: ids.pair };
  const pairs = block.pairs.some((each) => isSelectedPair(each, name, ids))
    ? block.pairs.map((each) => (isSelectedPair(each, name, ids) ? { ...each, value } : each))
    : [...block.pairs, { ...id, name, value }];
  return { ...block, pairs };
}
