import { isDeepStrictEqual } from 'node:util';
import { type AdvisedAction, type ConfigurationDraft, findInBlocks } from '@holdfast/formats';
import {
  HoldfastError,
  OPERATION_META,
  type OperationDefinition,
  parseBoolean,
  parseDurationMs,
} from '@holdfast/model';
import { wordTable } from '../word-table.ts';
import { usageError } from './pcs-arguments.ts';
import { type Pair, pairsOf } from './pcs-nvpairs.ts';
import { changePrimitive } from './pcs-resource-tree.ts';

/** The valid operation attributes, each with its validator. Undefined accepts any value. */
const ATTRIBUTES = wordTable<((value: string) => boolean) | undefined>({
  description: undefined,
  enabled: (value) => parseBoolean(value) !== undefined,
  id: (value) => /^[A-Za-z_][\w.-]*$/.test(value),
  interval: isDuration,
  'interval-origin': undefined,
  name: undefined,
  'on-fail': (value) => OPERATION_META.get('on-fail')?.includes(value) ?? false,
  OCF_CHECK_LEVEL: undefined,
  'record-pending': (value) => parseBoolean(value) !== undefined,
  role: (value) => /^(stopped|started|promoted|unpromoted|master|slave)$/i.test(value),
  'start-delay': isDuration,
  timeout: isDuration,
});
/** Operation names that are valid even if the agent's metadata does not list them. */
const KNOWN = [
  'demote',
  'meta-data',
  'migrate_from',
  'migrate_to',
  'monitor',
  'notify',
  'promote',
  'reload',
  'reload-agent',
  'start',
  'status',
  'stop',
  'validate-all',
];
/** Agent actions that get no default operation, because the cluster never schedules them. */
const NOT_RUN = ['meta-data', 'status', 'validate-all'];

function isDuration(value: string): boolean {
  return parseDurationMs(value) !== undefined;
}

/** An operation from the command line: its name and its options. */
export type OperationArguments = readonly [name: string, options: readonly Pair[]];

/** Splits `monitor interval=30s start timeout=5s` into operations. @throws HoldfastError USAGE */
export function parseOperations(words: readonly string[]): OperationArguments[] {
  const found: [string, string[]][] = [];
  for (const word of words) {
    if (!word.includes('=')) found.push([word, []]);
    else if (found.length === 0) throw usageError(`the operation is missing before "${word}"`);
    else found.at(-1)?.[1].push(word);
  }
  if (found.length === 0) throw usageError('usage: op NAME [NAME=VALUE]...');
  return found.map(([name, options]) => [name, pairsOf(options)]);
}

/** Builds an operation definition. @throws HoldfastError USAGE for an invalid name, option or value */
function operationOf(
  resource: string,
  [name, options]: OperationArguments,
  known: readonly string[] = [],
): OperationDefinition {
  if (![...KNOWN, ...known].includes(name)) throw usageError(`unknown operation "${name}"`);
  for (const [option, value] of options) {
    if (!Object.hasOwn(ATTRIBUTES, option)) throw usageError(`unknown operation option "${option}"`);
    if (value !== null && ATTRIBUTES[option]?.(value) === false)
      throw usageError(`invalid value "${value}" for ${option}`);
  }
  const given = Object.fromEntries(options.flatMap(([key, value]) => (value === null ? [] : [[key, value]])));
  const { id, OCF_CHECK_LEVEL: level, name: _, ...others } = given;
  const interval = others.interval ?? (name === 'monitor' ? '60s' : '0s');
  const role = others.role === undefined ? {} : { role: roleOf(others.role) };
  const attributes = { ...others, interval, ...role };
  return {
    id: id ?? `${resource}-${name}-interval-${interval}`,
    name,
    attributes,
    params: level === undefined ? [] : [{ rules: [], pairs: [{ name: 'OCF_CHECK_LEVEL', value: level }] }],
    meta: [],
  };
}

/** Returns the canonical, capitalized name of a role. For example, `master` becomes `Promoted`. */
export function roleOf(written: string): string {
  const lower = written.toLowerCase();
  const current = { master: 'promoted', slave: 'unpromoted' }[lower] ?? lower;
  return current.charAt(0).toUpperCase() + current.slice(1);
}

/** Options for building the operations of a new resource. */
export interface OperationOptions {
  /** Whether only monitors are taken from the agent's suggested operations. */
  readonly onlyMonitor: boolean;
  /** Whether unknown operation names are accepted. */
  readonly force: boolean;
}

/** Returns a new resource's operations: the given ones, completed with those that its agent suggests. */
export function newOperations(
  resource: string,
  written: readonly OperationArguments[],
  advice: readonly AdvisedAction[],
  { onlyMonitor, force }: OperationOptions,
): OperationDefinition[] {
  const known = [...advice, ...(force ? written.map(([name]) => ({ name })) : [])].map(({ name }) => name);
  const given = written.map((each) => operationOf(resource, each, known));
  refuseSameInterval(given);
  const advised = advice
    .filter(({ name }) => !NOT_RUN.includes(name) && !given.some((each) => each.name === name))
    .filter(({ name }) => !onlyMonitor || name === 'monitor')
    .map(({ name, ...options }) => operationOf(resource, [name, Object.entries(options)], known));
  const all = [...given, ...withUniqueIntervals(advised)];
  if (!all.some(({ name }) => name === 'monitor')) all.push(operationOf(resource, ['monitor', []]));
  return all.sort((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : a.name === b.name ? 0 : 1));
}

/** Makes intervals unique by adding seconds. An agent may suggest the same interval for several roles or depths. */
function withUniqueIntervals(advised: readonly OperationDefinition[]): OperationDefinition[] {
  const found: OperationDefinition[] = [];
  for (const each of advised) {
    let next = each;
    while (found.some((before) => isSame(before, next))) {
      const interval = `${(parseDurationMs(next.attributes.interval ?? '0') ?? 0) / 1000 + 1}s`;
      const id = next.id?.replace(/-interval-.*$/, `-interval-${interval}`);
      next = { ...next, ...(id === undefined ? {} : { id }), attributes: { ...next.attributes, interval } };
    }
    found.push(next);
  }
  return found;
}

function refuseSameInterval(operations: readonly OperationDefinition[]): void {
  operations.forEach((each, index) => {
    const other = operations.slice(0, index).find((before) => isSame(before, each));
    if (other) throw usageError(`duplicate operation ${each.name} with interval ${each.attributes.interval}`);
  });
}

function isSame(a: OperationDefinition, b: OperationDefinition): boolean {
  const interval = (each: OperationDefinition) => parseDurationMs(each.attributes.interval ?? '0');
  return a.name === b.name && interval(a) === interval(b);
}

/** Applies `op add ID NAME [NAME=VALUE]...`. @throws HoldfastError USAGE for a duplicate operation */
export function addOperation(
  draft: ConfigurationDraft,
  id: string,
  words: readonly string[],
  force: boolean,
): void {
  const [written, another] = parseOperations(words);
  if (written === undefined || another)
    throw usageError('usage: pcs resource op add ID NAME [NAME=VALUE]...');
  const added = operationOf(id, written, [written[0]]);
  changePrimitive(draft, id, (primitive) => {
    refuseSameInterval([...primitive.operations, added]);
    const other = primitive.operations.find(
      (each) =>
        each.name === added.name &&
        each.attributes.role === added.attributes.role &&
        depthOf(each) === depthOf(added),
    );
    if (other && !force)
      throw usageError(`${id} already has the operation ${other.id}; use --force to add another`);
    return { ...primitive, operations: [...primitive.operations, added] };
  });
}

function depthOf({ params }: OperationDefinition): string | undefined {
  return findInBlocks(params, 'OCF_CHECK_LEVEL');
}

/** Applies `update ID op NAME NAME=VALUE...`, replacing the first operation with that name and role. */
export function updateOperation(draft: ConfigurationDraft, id: string, written: OperationArguments): void {
  if (written[1].length === 0) return;
  const next = operationOf(id, written, [written[0]]);
  changePrimitive(draft, id, (primitive) => {
    const at = primitive.operations.findIndex(
      ({ name, attributes }) => name === next.name && attributes.role === next.attributes.role,
    );
    const operations =
      at < 0
        ? [...primitive.operations, next]
        : primitive.operations.map((each, index) => (index === at ? next : each));
    refuseSameInterval(operations);
    return { ...primitive, operations };
  });
}

/**
 * Applies `op remove OPERATION-ID` or `op remove ID NAME [NAME=VALUE]...`. The latter removes all operations of that
 * name, or only the one with exactly these options.
 * @throws HoldfastError NO_SUCH_OBJECT
 */
export function removeOperation(draft: ConfigurationDraft, words: readonly string[]): void {
  const [id = '', name, ...options] = words;
  const pairs = pairsOf(options);
  for (const each of draft.objects()) {
    if (each.kind !== 'primitive' || (name !== undefined && each.primitive.id !== id)) continue;
    const matches = (operation: OperationDefinition): boolean =>
      name === undefined
        ? operation.id === id
        : operation.name === name &&
          (pairs.length === 0 || isDeepStrictEqual(operation.attributes, Object.fromEntries(pairs)));
    const { operations } = each.primitive;
    const kept = operations.filter((operation) => !matches(operation));
    if (kept.length === operations.length) continue;
    draft.replace({ ...each, primitive: { ...each.primitive, operations: kept } });
    return;
  }
  throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'operation', id: words.join(' ') });
}
