import type { Configuration } from '../configuration/configuration.ts';
import { HoldfastError, listFindings } from '../errors/holdfast-error.ts';
import { LIMITS } from '../limits.ts';
import { type EntityDifference, updateIndexInSlices } from '../validate/configuration-index.ts';
import { entityErrors } from '../validate/entity-errors.ts';
import type { ChangeOperation, ConfigurationChange, EntityPosition } from './configuration-change.ts';
import {
  ENTITY_LISTS,
  type Entity,
  type EntityKey,
  type EntityKind,
  entitiesOf,
  entityId,
} from './entity.ts';
import type { RevisionedConfiguration } from './revisioned-configuration.ts';
import { runToCompletion, SliceCounter } from './slices.ts';

/**
 * Applies a change atomically. Deterministic: the same state and change give the same result on every node. Returns the
 * new state or an error: CONFIG_CONFLICT (an expected revision differs), NO_SUCH_OBJECT (a delete or position names a
 * missing entity), CONFIG_TOO_LARGE, or CONFIG_INVALID.
 */
export function applyChange(
  state: RevisionedConfiguration,
  change: ConfigurationChange,
): RevisionedConfiguration | HoldfastError {
  return runToCompletion(applyChangeInSlices(state, change));
}

/** Runs `applyChange` incrementally for large changes, yielding every few milliseconds. */
export function* applyChangeInSlices(
  state: RevisionedConfiguration,
  change: ConfigurationChange,
): Generator<void, RevisionedConfiguration | HoldfastError> {
  try {
    return yield* new ChangeApplication(state).apply(change);
  } catch (error) {
    if (error instanceof HoldfastError) return error;
    throw error;
  }
}

class ChangeApplication {
  readonly #state: RevisionedConfiguration;
  readonly #lists = new Map<EntityKind, EntityList>();
  readonly #touched = new Map<EntityKey, { before: Entity | undefined; after: Entity | undefined }>();

  constructor(state: RevisionedConfiguration) {
    this.#state = state;
  }

  *apply(change: ConfigurationChange): Generator<void, RevisionedConfiguration> {
    if (change.operations.length > LIMITS.operationsPerChange)
      throw new HoldfastError('CONFIG_TOO_LARGE', {
        size: change.operations.length,
        limit: LIMITS.operationsPerChange,
      });
    const slice = new SliceCounter();
    for (const operation of change.operations) {
      if (slice.isFull()) yield;
      this.#operation(operation);
    }
    const configuration = this.#configuration();
    const differences = this.#differences();
    const { index, findings } = yield* updateIndexInSlices(this.#state.index, differences, () =>
      entitiesOf(configuration),
    );
    const errors = findings.filter((each) => each.level === 'error');
    for (const { key, after } of differences)
      if (after)
        for (const error of entityErrors(after)) errors.push({ level: 'error', entity: key, ...error });
    if (index.bytes > LIMITS.configurationBytes)
      throw new HoldfastError('CONFIG_TOO_LARGE', { size: index.bytes, limit: LIMITS.configurationBytes });
    if (errors.length > 0) throw listFindings('CONFIG_INVALID', errors);
    const counter = this.#state.counter + 1;
    const revisions = new Map(differences.map(({ key, after }) => [key, after ? counter : undefined]));
    const next = yield* this.#state.revisions.withInSlices(revisions);
    return { configuration, revisions: next, counter, index };
  }

  #operation(operation: ChangeOperation): void {
    const isPut = operation.kind === 'put';
    const kind = isPut ? operation.entity.kind : operation.entityKind;
    const id = isPut ? entityId(operation.entity) : operation.id;
    const key: EntityKey = `${kind}/${id}`;
    this.#expect(key, id, operation.expectedRevision);
    const list = this.#list(kind);
    const touched = this.#touched.get(key);
    const exists = touched ? touched.after !== undefined : this.#state.revisions.has(key);
    if (!isPut && !exists) throw new HoldfastError('NO_SUCH_OBJECT', { kind, id });
    const before = exists ? list.find(id) : undefined;
    if (isPut) list.put(operation.entity, exists, operation.position);
    else list.delete(id);
    const after = isPut ? operation.entity : undefined;
    if (touched) touched.after = after;
    else this.#touched.set(key, { before, after });
  }

  #expect(key: EntityKey, id: string, expected: number | undefined): void {
    if (expected === undefined) return;
    const actual = this.#state.revisions.get(key) ?? 0;
    if (actual !== expected) throw new HoldfastError('CONFIG_CONFLICT', { id, expected, actual });
  }

  #list(kind: EntityKind): EntityList {
    const known = this.#lists.get(kind);
    if (known) return known;
    const list = new EntityList(kind, this.#state.configuration[ENTITY_LISTS[kind]]);
    this.#lists.set(kind, list);
    return list;
  }

  #configuration(): Configuration {
    const changed = [...this.#lists].map(([kind, list]) => [ENTITY_LISTS[kind], list.values]);
    return { ...this.#state.configuration, ...Object.fromEntries(changed) } as Configuration;
  }

  #differences(): EntityDifference[] {
    return [...this.#touched].map(([key, { before, after }]) => ({ key, before, after }));
  }
}

/** A mutable copy of one configuration list, used while a change is applied. */
class EntityList {
  readonly values: Entity['value'][];
  readonly #kind: EntityKind;
  /** Index of the last match. Bulk changes follow the list order, so the next search starts there. */
  #hint = 0;

  constructor(kind: EntityKind, values: readonly Entity['value'][]) {
    this.#kind = kind;
    this.values = [...values];
  }

  find(id: string): Entity {
    return { kind: this.#kind, value: this.values[this.#indexOf(id)] } as Entity;
  }

  put(entity: Entity, exists: boolean, position: EntityPosition | undefined): void {
    const id = entityId(entity);
    if (exists && !position) {
      this.values[this.#indexOf(id)] = entity.value;
      return;
    }
    if (exists) this.values.splice(this.#indexOf(id), 1);
    this.values.splice(this.#target(position), 0, entity.value);
  }

  delete(id: string): void {
    this.values.splice(this.#indexOf(id), 1);
  }

  #target(position: EntityPosition | undefined): number {
    if (!position || position.at === 'last') return this.values.length;
    if (position.at === 'first') return 0;
    return this.#indexOf(position.id) + (position.at === 'after' ? 1 : 0);
  }

  #indexOf(id: string): number {
    const { length } = this.values;
    for (let step = 0; step < length; step++) {
      const index = (this.#hint + step) % length;
      if (entityId({ kind: this.#kind, value: this.values[index] } as Entity) !== id) continue;
      this.#hint = index;
      return index;
    }
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: this.#kind, id });
  }
}
