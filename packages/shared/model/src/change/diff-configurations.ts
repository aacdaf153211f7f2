import type { Configuration } from '../configuration/configuration.ts';
import { entityCodec } from '../json/change-codec.ts';
import type { ChangeOperation, ConfigurationChange, EntityPosition } from './configuration-change.ts';
import {
  ENTITY_KINDS,
  ENTITY_LISTS,
  type Entity,
  type EntityKey,
  type EntityKind,
  entityId,
  entityKey,
} from './entity.ts';

/** Returns the revision that an entity had when the caller read it, or 0 if it did not exist. */
export type RevisionLookup = (key: EntityKey) => number;

/**
 * Computes the change that turns one configuration into another. With `revisions`, each operation expects the revision
 * that its entity had in `before`, so a concurrent write to the same entity causes a conflict.
 */
export function diffConfigurations(
  before: Configuration,
  after: Configuration,
  revisions?: RevisionLookup,
): ConfigurationChange {
  const deletes: ChangeOperation[] = [];
  const puts: ChangeOperation[] = [];
  for (const kind of ENTITY_KINDS) diffKind(kind, before, after, revisions, deletes, puts);
  return { operations: [...deletes, ...puts] };
}

function diffKind(
  kind: EntityKind,
  before: Configuration,
  after: Configuration,
  revisions: RevisionLookup | undefined,
  deletes: ChangeOperation[],
  puts: ChangeOperation[],
): void {
  // Unchanged lists are shared between configurations, so an identity check is enough.
  if (before[ENTITY_LISTS[kind]] === after[ENTITY_LISTS[kind]]) return;
  const old = new Map(entitiesOfKind(before, kind).map((each) => [entityId(each), each]));
  const wanted = entitiesOfKind(after, kind);
  const kept = new Set(wanted.map(entityId));
  const expect = (key: EntityKey): { expectedRevision?: number } =>
    revisions ? { expectedRevision: revisions(key) } : {};
  for (const [id, entity] of old)
    if (!kept.has(id)) deletes.push({ kind: 'delete', entityKind: kind, id, ...expect(entityKey(entity)) });
  const unmoved = longestOrderedSubsequence(
    [...old.keys()].filter((id) => kept.has(id)),
    wanted.map(entityId),
  );
  const append = lastUnmovedIndex(wanted, unmoved);
  wanted.forEach((entity, index) => {
    const id = entityId(entity);
    const known = old.get(id);
    const moved = !unmoved.has(id) && (known !== undefined || index < append);
    if (known && !moved && same(known, entity)) return;
    const position = moved ? { position: positionAt(wanted, index) } : {};
    puts.push({ kind: 'put', entity, ...expect(entityKey(entity)), ...position });
  });
}

function entitiesOfKind(configuration: Configuration, kind: EntityKind): Entity[] {
  return configuration[ENTITY_LISTS[kind]].map((value) => ({ kind, value }) as Entity);
}

function same(a: Entity, b: Entity): boolean {
  return (
    a.value === b.value || JSON.stringify(entityCodec.encode(a)) === JSON.stringify(entityCodec.encode(b))
  );
}

function positionAt(wanted: readonly Entity[], index: number): EntityPosition {
  const previous = wanted[index - 1];
  return previous ? { at: 'after', id: entityId(previous) } : { at: 'first' };
}

/** Returns the index in `wanted` of the last unmoved entity. New entities after that index need no position. */
function lastUnmovedIndex(wanted: readonly Entity[], unmoved: ReadonlySet<string>): number {
  return wanted.findLastIndex((each) => unmoved.has(entityId(each)));
}

/**
 * Returns a largest set of ids that are already in the wanted order, so that only the others have to move. This is the
 * longest increasing subsequence of the old positions, found by patience sorting in O(n log n).
 */
function longestOrderedSubsequence(old: readonly string[], wanted: readonly string[]): Set<string> {
  const oldIndex = new Map(old.map((id, index) => [id, index]));
  const common = wanted.filter((id) => oldIndex.has(id));
  const positions = common.map((id) => oldIndex.get(id) ?? 0);
  const tails: number[] = [];
  const previous: number[] = [];
  positions.forEach((position, index) => {
    let low = 0;
    let high = tails.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((positions[tails[middle] ?? 0] ?? 0) < position) low = middle + 1;
      else high = middle;
    }
    previous[index] = low > 0 ? (tails[low - 1] ?? -1) : -1;
    tails[low] = index;
  });
  const unmoved = new Set<string>();
  for (let index = tails.at(-1) ?? -1; index >= 0; index = previous[index] ?? -1)
    unmoved.add(common[index] ?? '');
  return unmoved;
}
