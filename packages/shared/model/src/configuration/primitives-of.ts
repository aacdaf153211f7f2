import type { Primitive, Resource, Template } from './resource.ts';

export function primitivesOf(resource: Resource): readonly Primitive[] {
  switch (resource.kind) {
    case 'primitive':
      return [resource];
    case 'group':
      return resource.members;
    case 'clone':
      return primitivesOf(resource.child);
    case 'bundle':
      return resource.child ? [resource.child] : [];
  }
}

export function resourceParts(resource: Resource | Template): (Resource | Template)[] {
  switch (resource.kind) {
    case 'group':
      return [resource, ...resource.members];
    case 'clone':
      return [resource, ...resourceParts(resource.child)];
    case 'bundle':
      return [resource, ...(resource.child ? [resource.child] : [])];
    default:
      return [resource];
  }
}
