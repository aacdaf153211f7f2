import { type AttributeBlock, type Configuration, type Primitive, primitivesOf } from '@holdfast/model';
import { eachPrimitive } from './each-primitive.ts';

/**
 * Adds `provides=unfencing` to the fence devices whose agent metadata declares `automatic`, unless `provides` is
 * configured. Without it, a node that such a device has cut off would never be unfenced.
 */
export function withUnfencing(
  configuration: Configuration,
  unfences: (agent: string) => boolean,
): Configuration {
  const { resources } = configuration;
  const isSilent = (each: Primitive) =>
    each.class === 'stonith' && unfences(each.type ?? '') && !each.meta.some(saysWhatItProvides);
  if (!resources.flatMap(primitivesOf).some(isSilent)) return configuration;
  const changed = resources.map((each) =>
    eachPrimitive(each, (one) => (isSilent(one) ? { ...one, meta: [provides(one), ...one.meta] } : one)),
  );
  return { ...configuration, resources: changed };
}

function saysWhatItProvides({ pairs }: AttributeBlock): boolean {
  return pairs.some(({ name }) => name === 'provides');
}

function provides({ id }: Primitive): AttributeBlock {
  const pair = { id: `${id}-holdfast-provides`, name: 'provides', value: 'unfencing' };
  return { id: `${id}-holdfast-unfencing`, rules: [], pairs: [pair] };
}
