import { changeFromJson, operationCodec } from '../json/change-codec.ts';
import { LIMITS } from '../limits.ts';
import { entityErrors } from '../validate/entity-errors.ts';
import type { ChangeOperation, ConfigurationChange } from './configuration-change.ts';
import { OPERATIONS_PER_SLICE } from './slices.ts';

/**
 * Runs `changeFromJson` incrementally, for changes large enough to block the event loop. Also validates each entity and
 * caches the result, which makes a later `applyChange` much cheaper.
 *
 * @throws HoldfastError JSON_INVALID with the path of the invalid value
 */
export function* prepareChange(json: unknown): Generator<void, ConfigurationChange> {
  const list = (json as { readonly operations?: unknown } | null)?.operations;
  const isPlain =
    Array.isArray(list) && list.length <= LIMITS.operationsPerChange && Object.keys(json!).length === 1;
  // The top-level shape is unexpected, so let the non-incremental decoder report it.
  if (!isPlain) return changeFromJson(json);
  const operations: ChangeOperation[] = [];
  for (const [at, each] of list.entries()) {
    if (at % OPERATIONS_PER_SLICE === 0 && at > 0) yield;
    let operation: ChangeOperation;
    try {
      operation = operationCodec.decode(each, 0);
    } catch {
      // Decode the whole change so that the error contains the full path.
      return changeFromJson(json);
    }
    if (operation.kind === 'put') entityErrors(operation.entity);
    operations.push(operation);
  }
  return { operations };
}
