import {
  type Configuration,
  type Definition,
  type Primitive,
  primitivesOf,
  type Resource,
} from '@holdfast/model';

/** Returns the primitives and bundles of a resource, including the resource itself. */
export function definitionsOf(resource: Resource): readonly Definition[] {
  return resource.kind === 'bundle' ? [resource, ...primitivesOf(resource)] : primitivesOf(resource);
}

const keysByDefinition = new WeakMap<Definition, readonly string[]>();

/**
 * Returns a definition's service keys. Two definitions that share one may describe the same service. A key is the agent
 * plus one parameter that is not just a number or boolean, such as an address, device or directory. A definition
 * without such a parameter has a single key, made of the agent and all its parameters.
 */
export function serviceKeys(definition: Definition): readonly string[] {
  const keys = keysByDefinition.get(definition) ?? readKeys(definition);
  keysByDefinition.set(definition, keys);
  return keys;
}

function readKeys(definition: Definition): string[] {
  if (definition.kind === 'bundle') {
    const { container, network } = definition;
    return keysFor('bundle', '', Object.entries({ ...network?.attributes, ...container.attributes }));
  }
  if (definition.class === 'stonith') return [];
  const values = new Map<string, string>();
  for (const { pairs } of definition.params)
    for (const { name, value } of pairs)
      if (name !== undefined && value !== undefined && !values.has(name)) values.set(name, value);
  const agent = [definition.class, definition.provider, definition.type].join(':');
  return keysFor(agent, definition.template ?? '', [...values]);
}

/** True if two parameter sets of one agent share a service key. */
export function mayBeOneService(
  one: Readonly<Record<string, string>>,
  other: Readonly<Record<string, string>>,
): boolean {
  const keys = keysFor('', '', Object.entries(one));
  return keysFor('', '', Object.entries(other)).some((key) => keys.includes(key));
}

function keysFor(agent: string, template: string, values: readonly (readonly [string, string])[]): string[] {
  const distinctive = values.filter(([, value]) => isDistinctive(value));
  if (distinctive.length > 0) return distinctive.map((pair) => `${agent} ${pair.join('=')}`);
  return [[`${agent}@${template}`, ...values.map((pair) => pair.join('=')).sort()].join(' ')];
}

function isDistinctive(value: string): boolean {
  return !/^(\d+(\.\d+)?[a-z%]*|true|false|yes|no|on|off|)$/i.test(value);
}

/** Returns the definitions that are configured to run. Omits stopped ones, which may be waiting to replace another. */
export function enabledDefinitions(configuration: Configuration): Definition[] {
  const found: Definition[] = [];
  const stopped = new Set(configuration.templates.filter(mayBeStopped).map(({ id }) => id));
  const visit = (resource: Resource): void => {
    if (mayBeStopped(resource)) return;
    if (resource.kind === 'group') resource.members.forEach(visit);
    else if (resource.kind === 'clone') visit(resource.child);
    else if (resource.kind === 'bundle') found.push(...definitionsOf(resource));
    else if (!stopped.has(resource.template ?? '')) found.push(resource);
  };
  if (!mayBeStopped({ meta: configuration.resourceDefaults })) configuration.resources.forEach(visit);
  return found;
}

/** Returns true if the target role may be Stopped. An id-ref block or pair is assumed to set it. */
function mayBeStopped({ meta }: Pick<Primitive, 'meta'>): boolean {
  const says = (name?: string, value?: string) =>
    name === undefined || (name === 'target-role' && value?.toLowerCase() === 'stopped');
  return meta.some(
    ({ idRef, pairs }) => idRef !== undefined || pairs.some((each) => says(each.name, each.value)),
  );
}
