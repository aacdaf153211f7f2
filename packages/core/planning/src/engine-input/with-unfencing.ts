import {
  type AttributeBlock,
  type Configuration,
  type Primitive,
  primitivesOf,
  type Resource,
} from '@holdfast/model';

/**
 * Adds `provides=unfencing` to the fence devices whose agent metadata declares `automatic`, unless `provides` is
 * configured. Without it, a node that such a device has cut off would never be unfenced.
 */
export function withUnfencing(
  configuration: Configuration,
  unfences: (agent: string) => boolean,
): Configuration {
  const { resources } = configuration;
  const needsProvides = (each: Primitive) =>
    each.class === 'stonith' && unfences(each.type ?? '') && !each.meta.some(hasProvides);
  if (!resources.flatMap(primitivesOf).some(needsProvides)) return configuration;
  const changed = resources.map((each) =>
    mapPrimitives(each, (one) => (needsProvides(one) ? { ...one, meta: [provides(one), ...one.meta] } : one)),
  );
  return { ...configuration, resources: changed };
}

function hasProvides({ pairs }: AttributeBlock): boolean {
  return pairs.some(({ name }) => name === 'provides');
}

function provides({ id }: Primitive): AttributeBlock {
  const pair = { id: `${id}-holdfast-provides`, name: 'provides', value: 'unfencing' };
  return { id: `${id}-holdfast-unfencing`, rules: [], pairs: [pair] };
}

/** Returns the resource with `change` applied to every primitive in it. Bundles are returned unchanged. */
function mapPrimitives<T extends Resource>(resource: T, change: (primitive: Primitive) => Primitive): T {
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
