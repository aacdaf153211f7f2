import type { Entity, EntityKind } from './entity.ts';

/**
 * Where to put an entity among those of its kind. Order matters: among equal resources, the earlier one is placed
 * first. Without a position, an existing entity stays where it is and a new one is appended.
 */
export type EntityPosition =
  | { readonly at: 'first' }
  | { readonly at: 'last' }
  | { readonly at: 'before' | 'after'; readonly id: string };

export interface EntityPut {
  readonly kind: 'put';
  readonly entity: Entity;
  /** Revision that the entity must currently have; 0 if it must not exist. Not checked if absent. */
  readonly expectedRevision?: number;
  readonly position?: EntityPosition;
}

/** Removes one entity, which must exist. */
export interface EntityDelete {
  readonly kind: 'delete';
  readonly entityKind: EntityKind;
  readonly id: string;
  /** Revision that the entity must currently have. Not checked if absent. */
  readonly expectedRevision?: number;
}

export type ChangeOperation = EntityPut | EntityDelete;

/** An atomic configuration transaction. Its operations are applied in order. */
export interface ConfigurationChange {
  readonly operations: readonly ChangeOperation[];
}
