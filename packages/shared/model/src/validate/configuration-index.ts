import { type Entity, type EntityKey, entityKey } from '../change/entity.ts';
import { OverlayMap } from '../change/overlay-map.ts';
import { OPERATIONS_PER_SLICE, runToCompletion, SliceCounter } from '../change/slices.ts';
import { LIMITS } from '../limits.ts';
import { resourceIdOf } from '../values/instance-id.ts';
import { type EntityFacts, factsOf, type IdRole, idKey, type Reference } from './entity-facts.ts';
import type { Finding } from './finding.ts';

interface IdOwner {
  readonly role: IdRole;
  readonly owner: EntityKey;
  /** Number of definitions. Only guest node names may have more than one. */
  readonly count: number;
}

/** An index of all ids and references, updated incrementally so that validation cost follows the size of a change. */
export interface ConfigurationIndex {
  readonly ids: OverlayMap<string, IdOwner>;
  /** Number of references to each id. */
  readonly referenced: OverlayMap<string, number>;
  readonly bytes: number;
  readonly objects: number;
}

export const EMPTY_INDEX: ConfigurationIndex = {
  ids: OverlayMap.from<string, IdOwner>([]),
  referenced: OverlayMap.from<string, number>([]),
  bytes: 0,
  objects: 0,
};

/** One entity before and after a change. */
export interface EntityDifference {
  readonly key: EntityKey;
  readonly before: Entity | undefined;
  readonly after: Entity | undefined;
}

/**
 * Updates the index and checks the constraints that span entities: unique ids, references and total size. `all` returns
 * the entities after the change; it is called only to find what still refers to a removed id.
 */
export function updateIndex(
  index: ConfigurationIndex,
  differences: readonly EntityDifference[],
  all: () => Iterable<Entity>,
): UpdatedIndex {
  return runToCompletion(updateIndexInSlices(index, differences, all));
}

export interface UpdatedIndex {
  readonly index: ConfigurationIndex;
  readonly findings: readonly Finding[];
}

/** Runs `updateIndex` incrementally, yielding every few milliseconds. */
export function* updateIndexInSlices(
  index: ConfigurationIndex,
  differences: readonly EntityDifference[],
  all: () => Iterable<Entity>,
): Generator<void, UpdatedIndex> {
  const findings: Finding[] = [];
  const { ids, counts, bytes, objects } = yield* recount(index, differences, findings);
  if (differences.length > OPERATIONS_PER_SLICE) yield;
  const nextIds = yield* index.ids.withInSlices(ids);
  if (differences.length > OPERATIONS_PER_SLICE) yield;
  const referenced = yield* index.referenced.withInSlices(positiveOnly(counts));
  const next: ConfigurationIndex = { ids: nextIds, referenced, bytes, objects };
  const mayHaveDanglingReferences = losesReferencedId(index, ids, counts);
  // Scan all entities only if a referenced id was lost, so that a typical change stays cheap.
  const checked = mayHaveDanglingReferences ? [...all()] : afterOnly(differences);
  const slice = new SliceCounter();
  for (const entity of checked) {
    if (slice.isFull()) yield;
    checkReferences(next, entity, findings);
  }
  checkSize(next, differences, findings);
  return { index: next, findings };
}

interface Recount {
  readonly ids: ReadonlyMap<string, IdOwner | undefined>;
  readonly counts: ReadonlyMap<string, number>;
  readonly bytes: number;
  readonly objects: number;
}

function* recount(
  index: ConfigurationIndex,
  differences: readonly EntityDifference[],
  findings: Finding[],
): Generator<void, Recount> {
  const ids = new Map<string, IdOwner | undefined>();
  const counts = new Map<string, number>();
  let { bytes, objects } = index;
  const tally = (references: readonly Reference[], by: number): void => {
    for (const { id } of references) {
      // A reference to a clone instance (`web:0`) also counts as a reference to its resource.
      for (const each of new Set([id, resourceIdOf(id)]))
        counts.set(each, (counts.get(each) ?? index.referenced.get(each) ?? 0) + by);
    }
  };
  const current = (indexKey: string): IdOwner | undefined =>
    ids.has(indexKey) ? ids.get(indexKey) : index.ids.get(indexKey);
  const slice = new SliceCounter();
  for (const { before, after } of differences) {
    if (!before) continue;
    if (slice.isFull()) yield;
    const facts = factsOf(before);
    bytes -= facts.bytes;
    objects -= 1;
    if (after && isIndexUnaffected(facts, factsOf(after))) continue;
    for (const { id, role } of facts.ids) {
      const known = current(idKey(id, role));
      ids.set(idKey(id, role), known && known.count > 1 ? { ...known, count: known.count - 1 } : undefined);
    }
    tally(facts.references, -1);
  }
  for (const { key, before, after } of differences) {
    if (!after) continue;
    if (slice.isFull()) yield;
    const facts = factsOf(after);
    bytes += facts.bytes;
    objects += 1;
    if (before && isIndexUnaffected(factsOf(before), facts)) continue;
    for (const { id, role } of facts.ids) {
      const indexKey = idKey(id, role);
      const taken = current(indexKey);
      if (taken && role !== 'guest')
        findings.push({
          level: 'error',
          entity: key,
          id,
          problem: `the id ${id} is used twice${otherOwnerSuffix(taken, key)}`,
        });
      ids.set(indexKey, { role, owner: key, count: role === 'guest' ? (taken?.count ?? 0) + 1 : 1 });
    }
    tally(facts.references, 1);
  }
  return { ids, counts, bytes, objects };
}

/** Returns whether both versions define the same ids in the same order and have no references (the common case). */
function isIndexUnaffected(before: EntityFacts, after: EntityFacts): boolean {
  if (before.references.length > 0 || after.references.length > 0) return false;
  if (before.ids.length !== after.ids.length) return false;
  return before.ids.every(({ id, role }, at) => id === after.ids[at]?.id && role === after.ids[at]?.role);
}

function isDefined(index: ConfigurationIndex, reference: Reference): boolean {
  if (reference.accepts.includes('node') && index.ids.has(idKey(reference.id, 'node'))) return true;
  if (reference.accepts.includes('guest') && index.ids.has(idKey(reference.id, 'guest'))) return true;
  const found = index.ids.get(reference.id);
  if (found) return reference.accepts.includes(found.role);
  // Old configurations may refer to clone instances, such as `web:0`.
  const id = resourceIdOf(reference.id);
  // A reference that has no name, or a line break in it, is not an instance.
  return id !== reference.id && /^.+$/.test(id) && isDefined(index, { ...reference, id });
}

function losesReferencedId(
  before: ConfigurationIndex,
  ids: ReadonlyMap<string, IdOwner | undefined>,
  counts: ReadonlyMap<string, number>,
): boolean {
  for (const [indexKey, now] of ids) {
    const old = before.ids.get(indexKey);
    if (!old || old.role === now?.role) continue;
    const id = indexKey.replace(/^(node|guest) /, '');
    if ((counts.get(id) ?? before.referenced.get(id) ?? 0) > 0) return true;
  }
  return false;
}

function checkReferences(index: ConfigurationIndex, entity: Entity, findings: Finding[]): void {
  for (const reference of factsOf(entity).references) {
    if (isDefined(index, reference)) continue;
    const wanted = reference.accepts[0] ?? 'object';
    findings.push({
      level: 'error',
      entity: entityKey(entity),
      id: reference.from,
      problem: `${reference.from} refers to ${wanted} ${reference.id}, which does not exist`,
    });
  }
}

function afterOnly(differences: readonly EntityDifference[]): Entity[] {
  return differences.flatMap(({ after }) => (after ? [after] : []));
}

function checkSize(
  index: ConfigurationIndex,
  differences: readonly EntityDifference[],
  findings: Finding[],
): void {
  const last = differences.at(-1);
  if (!last) return;
  const reportError = (problem: string): void => {
    findings.push({ level: 'error', entity: last.key, id: last.key, problem });
  };
  if (index.objects > LIMITS.objects)
    reportError(`the configuration has ${index.objects} objects; the limit is ${LIMITS.objects}`);
  if (index.bytes > LIMITS.configurationBytes)
    reportError(`the configuration has ${index.bytes} bytes; the limit is ${LIMITS.configurationBytes}`);
}

function positiveOnly(counts: ReadonlyMap<string, number>): Map<string, number | undefined> {
  return new Map([...counts].map(([id, count]) => [id, count > 0 ? count : undefined]));
}

function otherOwnerSuffix(taken: IdOwner, key: EntityKey): string {
  return taken.owner === key ? '' : `: also in ${taken.owner}`;
}
