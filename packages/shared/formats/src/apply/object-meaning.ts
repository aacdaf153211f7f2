import {
  type AttributeBlock,
  CLUSTER_OPTIONS,
  type Configuration,
  currentOptionName,
  type NameValue,
  parseBoolean,
  parseDurationMs,
  scoreOr,
} from '@holdfast/model';
import {
  printObject,
  referencedIds,
  type ShownObject,
  showObjects,
} from '../crm-syntax/print-configuration.ts';
import type { SetStatement } from '../edit/moved-options.ts';

type Fields = Readonly<Record<string, unknown>>;

const BLOCK_LISTS = ['params', 'meta', 'utilization', 'attributes'];
const DURATIONS = ['interval', 'timeout', 'start-delay'];
const ROLE_FIELDS = ['role', 'withRole', 'target-role'];
const OLD_ROLES: Readonly<Record<string, string>> = { master: 'promoted', slave: 'unpromoted' };
/** The property set that takes precedence over all others, wherever it stands. */
const FIRST_SET = 'cib-bootstrap-options';

/**
 * Computes texts that are equal for objects that differ only in how they are written: in comments, generated ids, the
 * order of attributes and operations, and the spelling of values that the cluster interprets. The values of parameters
 * and node attributes are compared exactly, because only their readers know what they mean.
 */
export class ObjectMeanings {
  readonly #isReferenced: (id: string) => boolean;
  readonly #objectIds: ReadonlySet<string>;

  /** @param wanted the configuration whose references determine which inner ids matter */
  constructor(wanted: Configuration) {
    this.#isReferenced = referencedIds(wanted);
    this.#objectIds = new Set(showObjects(wanted).map(({ id }) => id));
  }

  of(shown: ShownObject): string {
    const { statement } = shown;
    if ('block' in statement) return this.ofSets(statement.kind, [statement.block]);
    // The ids in an ACL user or group are the names of its roles.
    const plain = statement.kind === 'acl' ? shown : (this.#plain(shown, '') as ShownObject);
    return printObject(plain, { isReferenced: this.#isReferenced });
  }

  /** Returns the meaning of all sets of one kind. Their order matters only where two of them set the same name. */
  ofSets(kind: SetStatement['kind'], sets: readonly AttributeBlock[]): string {
    const isFirst = ({ id }: AttributeBlock): number => Number(kind === 'options' && id === FIRST_SET);
    const ordered = sets.toSorted((a, b) => isFirst(b) - isFirst(a));
    const blocks = this.#blocks(ordered, kind === 'options' ? plainOption : plainMeta);
    return blocks
      .map((each) => {
        const id = each.id !== undefined && this.#isReferenced(each.id) ? each.id : 'set';
        const block = { ...each, id };
        const shown = { id, statement: { kind, block }, entity: { kind, value: block } };
        return printObject(shown, { isReferenced: this.#isReferenced });
      })
      .join('\n');
  }

  #plain(value: unknown, field: string): unknown {
    if (Array.isArray(value)) return this.#list(value, field);
    if (typeof value === 'string') return plainValue(field, value);
    if (typeof value !== 'object' || value === null) return value;
    const entries = Object.entries(value)
      .filter(([name]) => name !== 'comments' && name !== 'sectionOrder')
      .filter(([name, id]) => name !== 'id' || this.#objectIds.has(id) || this.#isReferenced(id))
      .map(([name, each]) => [name, this.#plain(each, name)] as const);
    return Object.fromEntries(sortedBy(entries, ([name]) => name));
  }

  #list(list: readonly unknown[], field: string): readonly unknown[] {
    if (BLOCK_LISTS.includes(field))
      return this.#blocks(list as AttributeBlock[], field === 'meta' ? plainMeta : (pair) => pair);
    const plain = list.map((each) => this.#plain(each, ''));
    if (field === 'operations' || field === 'levels') return sortedBy(plain, (each) => JSON.stringify(each));
    if (field !== 'children') return plain;
    return sortedBy(plain as Fields[], ({ name, attributes }) => `${name} ${(attributes as Fields).name}`);
  }

  /** Splits blocks into one for each pair, sorted by name, unless a reference makes their boundaries significant. */
  #blocks(blocks: readonly AttributeBlock[], spell: (pair: NameValue) => NameValue): AttributeBlock[] {
    const plain = blocks.map((block) => {
      const pairs = block.pairs.map(spell);
      return this.#plain({ ...block, pairs }, '') as AttributeBlock;
    });
    const isLinked = ({ id, idRef, pairs }: AttributeBlock): boolean =>
      idRef !== undefined ||
      (id !== undefined && this.#isReferenced(id)) ||
      pairs.some((pair) => pair.idRef !== undefined);
    if (plain.some(isLinked)) return plain;
    const single = plain.flatMap((block) => block.pairs.map((pair) => ({ ...block, pairs: [pair] })));
    // Blocks with different scores take effect in the order of their scores, wherever they stand.
    return sortedBy(single, ({ pairs, score = '0' }) => `${pairs[0]?.name} ${scoreOr(score, 0)}`);
  }
}

function plainValue(name: string, value: string): string {
  if (DURATIONS.includes(name)) return `${parseDurationMs(value) ?? value}ms`;
  if (!ROLE_FIELDS.includes(name)) return value;
  const role = value.toLowerCase();
  return OLD_ROLES[role] ?? role;
}

function plainMeta(pair: NameValue): NameValue {
  const { name = '', value } = pair;
  if (value === undefined) return pair;
  // 1 and 0 are also scores and counts.
  const truth = /^\d/.test(value) ? undefined : parseBoolean(value);
  return { ...pair, value: String(truth ?? plainValue(name, value)) };
}

function plainOption(pair: NameValue): NameValue {
  const name = currentOptionName(pair.name ?? '');
  const type = CLUSTER_OPTIONS.get(name);
  const { value } = pair;
  if (value === undefined || type === undefined) return pair;
  // An invalid value stays as it is and does not become the default, so that validation gets to see it.
  if (type === 'boolean') return { ...pair, name, value: String(parseBoolean(value) ?? value) };
  const ms = type === 'duration' || type === 'positive-duration' ? parseDurationMs(value) : undefined;
  return { ...pair, name, value: ms === undefined ? value : `${ms}ms` };
}

/** Sorts by a key, and keeps the order of items with equal keys. */
function sortedBy<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  const keyed = items.map((item) => ({ item, key: keyOf(item) }));
  return keyed.sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key)).map(({ item }) => item);
}
