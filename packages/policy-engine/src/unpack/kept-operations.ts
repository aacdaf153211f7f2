import type { OperationDefinition, ResourceHistory } from '@holdfast/model';

/** Returns the operation definitions of an orphan, from the options stored when its instance was started. */
export function orphanOperations({ id, copy }: ResourceHistory): OperationDefinition[] {
  return Object.entries(copy?.options ?? {}).map(([name, { timeout, ...others }]) => ({
    id: `${id}-${name}`,
    name,
    attributes: { interval: '0', ...(timeout === undefined ? {} : { timeout: `${timeout}ms` }), ...others },
    meta: [],
    params: [],
  }));
}
