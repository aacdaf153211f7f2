import type { Primitive, Resource } from '@holdfast/model';

/** The resource with every primitive in it changed; bundles are left as they are. */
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
