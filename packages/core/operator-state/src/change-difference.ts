import {
  type Configuration,
  ENTITY_KINDS,
  ENTITY_LISTS,
  type Entity,
  type EntityKind,
  entityId,
  HIDDEN_IN_AUDIT,
  harmlessData,
  hiddenPartsOf,
  parseSecretReference,
  type SecretTest,
  secretValuesOf,
} from '@holdfast/model';

/** Maximum number of lines in the audit record of a change. The log has the full change. */
const MAX_LINES = 12;
const MAX_VALUE_CHARS = 120;
/** How much of a long value is shown before its first difference. */
const CONTEXT_CHARS = 30;
/** Maximum number of entities described. Further ones are only counted. */
const MAX_ENTITIES = 20;
/** Maximum number of secrets that are returned for one entity. A recorded command has no room for more. */
const MAX_SECRETS = 50;

export type Touched = readonly { readonly kind: EntityKind; readonly id: string }[];

/** Describes a change with one human-readable line per changed value, and returns the secrets that the lines hide. */
export function changeDifference(
  before: Configuration,
  after: Configuration,
  touched: Touched,
  isSecret: SecretTest,
): { readonly lines: string[]; readonly secrets: string[] } {
  const secrets: string[] = [];
  const lines = touched.slice(0, MAX_ENTITIES).flatMap(({ kind, id }) => {
    const [old, next] = [find(before, kind, id), find(after, kind, id)];
    const name = `${kind} ${id}`;
    const [was, is] = [secretsOf(old, isSecret), secretsOf(next, isSecret)];
    secrets.push(...[...is, ...was].filter((each) => was.has(each) !== is.has(each)).slice(0, MAX_SECRETS));
    if (next === undefined) return old === undefined ? [] : [`${name} deleted`];
    return [...(old === undefined ? [`${name} new`] : []), ...valueDifferences(name, old, next, isSecret)];
  });
  const shown = lines.slice(0, MAX_LINES);
  const more = lines.length - shown.length;
  if (more > 0) shown.push(`and ${more} more values`);
  if (touched.length > MAX_ENTITIES) shown.push(`and ${touched.length - MAX_ENTITIES} more objects`);
  return { lines: shown, secrets };
}

/** Returns the entities that a change names. */
export function touchedBy(change: unknown): Touched {
  const operations = (change as { operations?: unknown } | null)?.operations;
  if (!Array.isArray(operations)) return [];
  return operations.flatMap((operation: { entity?: Entity; entityKind?: EntityKind; id?: string }) => {
    if (operation.entity) return [{ kind: operation.entity.kind, id: entityId(operation.entity) }];
    return operation.entityKind && operation.id ? [{ kind: operation.entityKind, id: operation.id }] : [];
  });
}

/** Returns the entities that differ between two configurations. Unchanged entities must be the same objects. */
export function touchedBetween(before: Configuration, after: Configuration): Touched {
  return ENTITY_KINDS.flatMap((kind) => {
    const [old, next]: (readonly unknown[])[] = [before[ENTITY_LISTS[kind]], after[ENTITY_LISTS[kind]]];
    if (old === next || !old || !next) return [];
    const [known, kept] = [new Set(old), new Set(next)];
    const different = [...next.filter((each) => !known.has(each)), ...old.filter((each) => !kept.has(each))];
    return [...new Set(different.map((value) => entityId({ kind, value } as Entity)))].map((id) => ({
      kind,
      id,
    }));
  });
}

/** The recorded command may have any hidden part as an argument of its own. */
function secretsOf(entity: unknown, isSecret: SecretTest): Set<string> {
  return new Set([...secretValuesOf(entity, isSecret), ...hiddenPartsOf(entity, isSecret)]);
}

function find(configuration: Configuration, kind: EntityKind, id: string): unknown {
  const values: readonly unknown[] = configuration[ENTITY_LISTS[kind]];
  return values.find((value) => entityId({ kind, value } as Entity) === id);
}

function valueDifferences(name: string, before: unknown, after: unknown, isSecret: SecretTest): string[] {
  const [old, next] = [valuesOf(before), valuesOf(after)];
  const [oldShown, nextShown] = [before, after].map((each) =>
    valuesOf(harmlessData(each, isSecret, HIDDEN_IN_AUDIT)),
  );
  const paths = [...new Set([...old.keys(), ...next.keys()])].filter(
    (path) => old.get(path) !== next.get(path),
  );
  const isReference = (value = '') => parseSecretReference(value) !== undefined;
  return paths.map((path) => {
    // A value that is replaced by a reference was a secret, whatever its name.
    const wasSecret = isReference(next.get(path)) && !isReference(old.get(path));
    const [was, is] = excerpts(wasSecret ? HIDDEN_IN_AUDIT : oldShown?.get(path), nextShown?.get(path));
    return `${name} ${path}: ${old.has(path) ? `${was} -> ` : ''}${is}`;
  });
}

/** Shortens two long values to the part in which they begin to differ. */
function excerpts(old = '(none)', next = '(none)'): string[] {
  let common = 0;
  while (common < old.length && old[common] === next[common]) common++;
  const isLong = Math.max(old.length, next.length) > MAX_VALUE_CHARS;
  const start = isLong && common > 2 * CONTEXT_CHARS && old !== next ? common - CONTEXT_CHARS : 0;
  const end = start + MAX_VALUE_CHARS;
  return [old, next].map(
    (value) => `${start > 0 ? '...' : ''}${value.slice(start, end)}${value.length > end ? '...' : ''}`,
  );
}

/** Flattens an entity to its values by path, such as `params target-role` or `operations monitor interval`. */
function valuesOf(entity: unknown): Map<string, string> {
  const values = new Map<string, string>();
  collect(values, '', entity);
  return values;
}

const OMITTED_KEYS = new Set(['id', 'kind', 'sectionOrder', 'comments']);

function collect(values: Map<string, string>, path: string, value: unknown): void {
  if (Array.isArray(value)) {
    for (const [at, each] of value.entries())
      collect(values, join(path, labelOf(each) ?? (at === 0 ? '' : `${at + 1}`)), each);
  } else if (typeof value === 'object' && value !== null) {
    const pair = value as { name?: unknown; value?: unknown };
    if (typeof pair.name === 'string' && typeof pair.value === 'string') values.set(path, pair.value);
    else
      for (const [key, each] of Object.entries(value))
        if (!OMITTED_KEYS.has(key) && each !== undefined)
          collect(values, key === 'pairs' || key === 'attributes' ? path : join(path, key), each);
  } else if (value !== undefined && !path.endsWith(' name')) values.set(path, String(value));
}

/** Returns the label that distinguishes an element of a list. */
function labelOf(value: unknown): string | undefined {
  const { name, id, pairs, attributes } = (value ?? {}) as Readonly<Record<string, unknown>>;
  // Label a pair stored as raw XML, as in alerts, by its name. The label `nvpair` would not reveal that it is a
  // password.
  const { name: ofPair } = (attributes ?? {}) as { name?: unknown };
  if (typeof ofPair === 'string') return ofPair;
  if (typeof name === 'string') return name;
  return typeof id === 'string' && pairs === undefined ? id : undefined;
}

function join(path: string, part: string): string {
  return path === '' || part === '' ? path + part : `${path} ${part}`;
}
