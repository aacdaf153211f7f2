import type { Entity } from '../change/entity.ts';
import { checkEntity } from './check-entity.ts';
import { factsOf } from './entity-facts.ts';

/** A validation error that can be found from one entity alone. */
export interface EntityError {
  readonly id: string;
  readonly problem: string;
}

const CACHE = new WeakMap<object, readonly EntityError[]>();

/** Validates an entity in isolation. Values are immutable, so the result is cached; also warms the `factsOf` cache. */
export function entityErrors(entity: Entity): readonly EntityError[] {
  const known = CACHE.get(entity.value);
  if (known) return known;
  factsOf(entity);
  const errors: EntityError[] = [];
  checkEntity(entity, (level, id, problem) => {
    if (level === 'error') errors.push({ id, problem });
  });
  CACHE.set(entity.value, errors);
  return errors;
}
