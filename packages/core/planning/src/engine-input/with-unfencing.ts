import { type AttributeBlock, type Configuration, type Primitive, primitivesOf } from '@holdfast/model';
import { mapPrimitives } from './map-primitives.ts';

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
