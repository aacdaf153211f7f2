import type { Primitive, Resource } from '@holdfast/model';

/** Returns the resource with `change` applied to every primitive in it. Bundles are returned unchanged. */
export function eachPrimitive<T extends Resource>(
  resource: T,
  change: (primitive: Primitive) => Primitive,
): T {
  switch (resource.kind) {
    case 'primitive':
      return change(resource) as T;
    case 'group':
      return { ...resource, members: resource.members.map((each) => eachPrimitive(each, change)) };
    case 'clone':
      return { ...resource, child: eachPrimitive(resource.child, change) };
    case 'bundle':
      return resource;
  }
}
