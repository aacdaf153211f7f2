import type { Primitive, Resource } from '@holdfast/model';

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
