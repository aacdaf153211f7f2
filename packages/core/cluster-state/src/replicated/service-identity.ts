import {
  type AttributeBlock,
  type Configuration,
  type Definition,
  type Primitive,
  primitivesOf,
  ResolvedResources,
  type Resource,
} from '@holdfast/model';

/** Returns the primitives and bundles of a resource, including the resource itself. */
export function definitionsOf(resource: Resource): readonly Definition[] {
  return resource.kind === 'bundle' ? [resource, ...primitivesOf(resource)] : primitivesOf(resource);
}

/** Marks the keys that count only while the owner of a deleted resource cannot be asked. */
const WEAK = '~';

const keysByConfiguration = new WeakMap<Configuration, Map<string, readonly string[]>>();

/**
 * Returns the service keys of a primitive or bundle, however its agent and parameters are written. Two definitions that
 * share a key may describe the same service. A key is the agent plus one parameter that is not just a number or
 * boolean, such as an address, device or directory. A definition without such a parameter has a key made of the agent
 * and all its parameters. The agent alone, and each such value alone, are weak keys.
 */
export function serviceKeys(configuration: Configuration, id: string): readonly string[] {
  const known = keysByConfiguration.get(configuration) ?? new Map<string, readonly string[]>();
  const keys = known.get(id) ?? readKeys(ResolvedResources.of(configuration), id);
  keysByConfiguration.set(configuration, known.set(id, keys));
  return keys;
}

/** Returns `serviceKeys` without the weak ones. */
export function strongKeys(configuration: Configuration, id: string): string[] {
  return serviceKeys(configuration, id).filter((key) => !key.startsWith(WEAK));
}

/** Returns the key that the same parameters would have with the agent of another primitive. */
export function withAgentOf(primitive: Primitive, key: string): string {
  return key.startsWith(WEAK) ? key : key.replace(/^\S*?(?=@?( |$))/, () => agentOf(primitive));
}

function agentOf({ class: standard, provider, type }: Primitive): string {
  return [standard, provider, type].join(':');
}

function readKeys(resolved: ResolvedResources, id: string): string[] {
  const definition = resolved.get(id);
  if (definition?.kind === 'bundle') {
    const { container, network } = definition;
    return allKeysFor('bundle', Object.entries({ ...network?.attributes, ...container.attributes }));
  }
  if (definition?.kind !== 'primitive' || definition.class === 'stonith') return [];
  return [
    ...new Set(resolved.possibleParams(id).flatMap((values) => allKeysFor(agentOf(definition), [...values]))),
  ];
}

function allKeysFor(agent: string, values: readonly (readonly [string, string])[]): string[] {
  const weak = [agent, ...values.map(([, value]) => value).filter(isDistinctive)];
  return [...keysFor(agent, values), ...weak.map((each) => `${WEAK}${each}`)];
}

/** True if two parameter sets of one agent share a service key. */
export function mayBeOneService(
  one: Readonly<Record<string, string>>,
  other: Readonly<Record<string, string>>,
): boolean {
  const keys = keysFor('', Object.entries(one));
  return keysFor('', Object.entries(other)).some((key) => keys.includes(key));
}

function keysFor(agent: string, values: readonly (readonly [string, string])[]): string[] {
  const distinctive = values.filter(([, value]) => isDistinctive(value));
  if (distinctive.length > 0) return distinctive.map((pair) => `${agent} ${pair.join('=')}`);
  return [[`${agent}@`, ...values.map((pair) => pair.join('=')).sort()].join(' ')];
}

function isDistinctive(value: string): boolean {
  return !/^(\d+(\.\d+)?[a-z%]*|true|false|yes|no|on|off|)$/i.test(value);
}

/** Returns the definitions that are configured to run. Omits stopped ones, which may be waiting to replace another. */
export function enabledDefinitions(configuration: Configuration): Definition[] {
  const resolved = ResolvedResources.of(configuration);
  const { references } = resolved.context;
  const isStopped = (role?: string) => role?.toLowerCase() === 'stopped';
  // The result is replicated state and must not depend on a clock, so a rule that may stop a resource counts.
  const mayStopByRule = (blocks: readonly AttributeBlock[] = []) =>
    blocks
      .flatMap((block) => references.block(block) ?? [])
      .flatMap(({ rules, pairs }) => (rules.length > 0 ? pairs.map((pair) => references.pair(pair)) : []))
      .some((pair) => pair?.name === 'target-role' && isStopped(pair.value));
  const enabledIn = (resource: Resource): readonly Definition[] => {
    const { id } = resource;
    if (mayStopByRule(resolved.get(id)?.meta)) return [];
    if (resource.kind === 'group') return resource.members.flatMap(enabledIn);
    if (resource.kind === 'clone') return enabledIn(resource.child);
    return isStopped(resolved.meta(id).get('target-role')) ? [] : definitionsOf(resource);
  };
  return mayStopByRule(configuration.resourceDefaults) ? [] : configuration.resources.flatMap(enabledIn);
}
