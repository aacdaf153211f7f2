import type { ColocationConstraint, LocationConstraint, OrderConstraint } from '@holdfast/model';

/** Builds a location constraint. Its ID is derived from the arguments unless `more` sets one. */
export function location(
  resource: string,
  node: string,
  score: string,
  more: Partial<LocationConstraint> = {},
): LocationConstraint {
  const id = `${resource}-${node}`;
  return { kind: 'location', id, resource, node, score, sets: [], rules: [], ...more };
}

/** Builds a constraint that colocates `resource` with `withResource`. */
export function colocation(
  resource: string,
  withResource: string,
  score = 'INFINITY',
  more: Partial<ColocationConstraint> = {},
): ColocationConstraint {
  const id = `${resource}-with-${withResource}`;
  return { kind: 'colocation', id, resource, withResource, score, sets: [], ...more };
}

export function order(first: string, next: string, more: Partial<OrderConstraint> = {}): OrderConstraint {
  // The key is computed because an object with a literal `then` property looks like a promise.
  return { kind: 'order', id: `${first}-${next}`, first, ['then']: next, sets: [], ...more };
}
