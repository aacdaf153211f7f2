import {
  type Configuration,
  type Entity,
  entitiesOf,
  findSecretUses,
  HoldfastError,
  type SecretUse,
} from '@holdfast/model';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';

/** Returns the operations (as JSON) of a request that changes the configuration. */
export function operationsOf(request: ApiRequest | ReadIndexRequest): unknown {
  if (request.kind === 'stage') return request.operations;
  if (request.kind !== 'change') return undefined;
  return (request.change as { readonly operations?: unknown } | null)?.operations;
}

/**
 * Refuses a request that adds a reference to a secret which no node could resolve. What is stored may stay, so that its
 * resource can still be edited.
 */
export function secretReferenceError(
  request: ApiRequest | ReadIndexRequest,
  present: Configuration,
): HoldfastError | undefined {
  try {
    const refused = findSecretUses(entitiesIn(request), present).filter(({ problem }) => problem);
    if (refused.length === 0) return undefined;
    const stored = new Set(findSecretUses(entitiesOf(present), present).map(keyOf));
    const added = refused.find((use) => !stored.has(keyOf(use)));
    if (!added) return undefined;
    const problem = `${added.owner}: ${added.name}: ${added.problem}`;
    return new HoldfastError('CONFIG_UNSUPPORTED', { problem, id: added.owner });
  } catch {
    // Malformed operations are refused later, when the whole change is decoded.
    return undefined;
  }
}

/** Returns the entities that a request would store. They have not been decoded yet, and may be malformed. */
export function entitiesIn(request: ApiRequest | ReadIndexRequest): Entity[] {
  if (request.kind === 'attribute' && request.value !== null) {
    const { node, name, value } = request;
    const attributes = [{ rules: [], pairs: [{ name, value }] }];
    return [{ kind: 'node', value: { id: node, name: node, attributes, utilization: [] } }];
  }
  const operations = operationsOf(request);
  if (!Array.isArray(operations)) return [];
  return operations.flatMap((each: { readonly entity?: Entity } | null) => each?.entity ?? []);
}

function keyOf({ owner, name, value, problem }: SecretUse): string {
  return JSON.stringify([owner, name, value, problem]);
}
