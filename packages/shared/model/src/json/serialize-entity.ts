import type { Entity } from '../change/entity.ts';
import { entityCodec } from './change-codec.ts';

const CACHE = new WeakMap<object, string>();

/**
 * Serializes an entity's value as JSON with a fixed key order. Values are immutable, so the result is cached, and a
 * snapshot of a large configuration only has to concatenate the cached strings.
 */
export function serializeEntity(entity: Entity): string {
  const known = CACHE.get(entity.value);
  if (known !== undefined) return known;
  const { value } = entityCodec.encode(entity) as { readonly value: unknown };
  const text = JSON.stringify(value);
  CACHE.set(entity.value, text);
  return text;
}
