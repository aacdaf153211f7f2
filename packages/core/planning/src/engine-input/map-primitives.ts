import type { AttributeBlock, Primitive, Resource } from '@holdfast/model';

/** Returns the resource with `change` applied to every primitive in it. Bundles are returned unchanged. */
export function mapPrimitives<T extends Resource>(
  resource: T,
  change: (primitive: Primitive) => Primitive,
): T {
  switch (resource.kind) {
    case 'primitive':
      return change(resource) as T;
    case 'group':
      return { ...resource, members: resource.members.map((each) => mapPrimitives(each, change)) };
    case 'clone':
      return { ...resource, child: mapPrimitives(resource.child, change) };
    case 'bundle':
      return resource;
  }
}

/** Returns the resource with a meta attribute forced to a value, overriding the configuration. */
export function override<T extends Resource>(resource: T, name: string, value = 'false'): T {
  const id = `${resource.id}-holdfast-${name}`;
  const block: AttributeBlock = { id, score: 'INFINITY', rules: [], pairs: [{ id, name, value }] };
  return { ...resource, meta: [block, ...resource.meta] };
}
