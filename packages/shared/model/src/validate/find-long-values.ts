import { type Entity, entityKey } from '../change/entity.ts';
import { LIMITS } from '../limits.ts';
import type { Finding } from './finding.ts';

/** Finds the values that are too long for the codec of a change, so that a file can be checked without a daemon. */
export function findLongValues(entities: readonly Entity[]): Finding[] {
  return entities.flatMap((entity) => {
    const name = longValueIn(entity.value, '');
    if (name === undefined) return [];
    const id = ('id' in entity.value ? (entity.value.id ?? entity.kind) : entity.kind).slice(0, 60);
    const problem = `${id}: ${name.slice(0, 60)} is longer than ${LIMITS.valueLength} characters`;
    return [{ level: 'error', entity: entityKey(entity), id, problem }];
  });
}

/** Returns the name of the first attribute or field that is too long. */
function longValueIn(value: unknown, name: string): string | undefined {
  if (typeof value === 'string') return value.length > LIMITS.valueLength ? name : undefined;
  if (typeof value !== 'object' || value === null) return undefined;
  const record = value as Readonly<Record<string, unknown>>;
  for (const [key, each] of Object.entries(record)) {
    // Parameters have a lower limit, which `findLongParameters` checks.
    if (key === 'params') continue;
    const pairName = key === 'value' && typeof record.name === 'string' ? record.name : undefined;
    const found = longValueIn(each, Array.isArray(value) ? name : (pairName ?? key));
    if (found !== undefined) return found;
  }
  return undefined;
}
