import {
  type Configuration,
  type Primitive,
  primitivesOf,
  resourceValues,
  type Template,
} from '@holdfast/model';

const CACHE = new WeakMap<Configuration, ReadonlyMap<string, string>>();

/**
 * Maps each primitive that uses `ocf:linbit:drbd` to the name of its DRBD resource. The name is empty if only a rule
 * sets it. Cached per configuration.
 */
export function drbdResources(configuration: Configuration): ReadonlyMap<string, string> {
  const cached = CACHE.get(configuration);
  if (cached) return cached;
  const templates = new Set(configuration.templates.filter(namesDrbdAgent).map(({ id }) => id));
  const found = new Map<string, string>();
  for (const each of configuration.resources.flatMap(primitivesOf)) {
    if (!namesDrbdAgent(each) && !templates.has(each.template ?? '')) continue;
    found.set(each.id, resourceValues(configuration, 'params')(each.id, 'drbd_resource') ?? '');
  }
  CACHE.set(configuration, found);
  return found;
}

function namesDrbdAgent({ provider, type }: Primitive | Template): boolean {
  return provider === 'linbit' && type === 'drbd';
}
